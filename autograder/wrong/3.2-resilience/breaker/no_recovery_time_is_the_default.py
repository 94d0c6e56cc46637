"""Takes a recovery time of 0 for none given."""

CHECK = "breaker.settings"
REPLACE = [("= recovery_time_s", "= recovery_time_s or 30.0")]
