"""The PN-Counter."""
