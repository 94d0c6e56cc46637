"""Reopens without a new period, so that the failure of a second probe counts."""

CHECK = "breaker.late"
REPLACE = [
    (
        'self._change("OPEN" if failed else "CLOSED", now_s)',
        'self._change("OPEN" if failed else "CLOSED", now_s); self._period -= failed',
    )
]
