"""The failover controller that loses no acknowledged write."""
