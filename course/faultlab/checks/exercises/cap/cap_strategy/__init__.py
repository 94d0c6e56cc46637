"""The replication strategies."""
