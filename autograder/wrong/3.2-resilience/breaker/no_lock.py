"""Has no lock: two probes that end together both count."""

CHECK = "breaker.late"
REPLACE = [("import threading", "import contextlib"), ("threading.Lock()", "contextlib.nullcontext()")]
