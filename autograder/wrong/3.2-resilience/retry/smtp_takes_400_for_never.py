"""Leaves out the first of the codes that mean "try later"."""

CHECK = "retry.smtp_errors"
REPLACE = [("400 <= error", "400 < error")]
