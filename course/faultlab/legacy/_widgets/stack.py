"""Released names of `faultlab.widgets.stack`."""

KNOWN_FOR = {"retry-breaker": "resilience4j, .NET"}
