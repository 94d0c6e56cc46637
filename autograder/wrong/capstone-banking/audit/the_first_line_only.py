"""What follows a line break is dropped."""

CHECK = "audit.fields"
REPLACE = [(".splitlines()", ".splitlines()[:1]")]
