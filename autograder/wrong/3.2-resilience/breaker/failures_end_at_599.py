"""Takes "500 or more" for 5xx."""

CHECK = "breaker.failures"
REPLACE = [("error.status >= 500", "500 <= error.status < 600")]
