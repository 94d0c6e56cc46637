"""Takes RequestTimeTooSkewed for RequestTimeout."""

CHECK = "retry.s3_errors"
REPLACE = [('error.code == "RequestTimeout"', 'error.code.startswith("RequestTime")')]
