"""The CP and AP registers."""
