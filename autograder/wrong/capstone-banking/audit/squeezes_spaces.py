"""Two spaces become one, along with the line breaks."""

CHECK = "audit.fields"
REPLACE = [(".splitlines()", ".split()")]
