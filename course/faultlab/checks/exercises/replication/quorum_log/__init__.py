"""The quorum-replicated log."""
