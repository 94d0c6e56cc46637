"""Only the probe that decides frees its place, so the next round has fewer probes."""

CHECK = "breaker.probes"
REPLACE = [
    ("self._probes_running = 0\n        if", "if"),
    (
        'self._change("OPEN" if failed else "CLOSED", now_s)',
        'self._change("OPEN" if failed else "CLOSED", now_s); self._probes_running -= 1',
    ),
]
