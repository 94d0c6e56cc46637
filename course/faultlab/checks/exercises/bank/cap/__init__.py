"""The bank's policies for a network partition."""
