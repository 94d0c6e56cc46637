"""Released names of `faultlab.widgets.etcd`."""

from typing import Any

from faultlab.widgets.etcd import KILL, RESTART, _lane


def lane(run: Any, name: str) -> dict[str, Any]:
    """One member: stretches [from, to, role, term], and the moments of signals, starts and candidacies."""
    kills, restarts = ([event.at_s for event in run.of(kind) if event.who == name] for kind in (KILL, RESTART))
    return _lane(run, name) | {"kills": kills, "restarts": restarts}
