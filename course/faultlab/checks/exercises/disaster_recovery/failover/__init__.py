"""The failover controller."""
