"""Ask the running nodes about their state. These run on the cluster's event loop."""

import asyncio
import time

from faultlab.console import escape_controls
from faultlab.i18n import _, number
from faultlab.live.nodes.child import PAUSED, UP
from faultlab.live.nodes.errors import ClusterError
from faultlab.live.nodes.supervisor import Supervisor

STATE_TIMEOUT_S = 10.0
ROLE_TIMEOUT_S = 1.0
POLL_S = 0.01


async def state(supervisor: Supervisor, name: str) -> str:
    """Return a node's fields, encoded."""
    supervisor.demand_alive(name)
    if supervisor.status[name] == PAUSED:
        raise ClusterError(_("Node {name} is paused. Resume it first.", name=name))
    try:
        answer = await asyncio.wait_for(supervisor.children[name].ask("state"), STATE_TIMEOUT_S)
    except ConnectionError, TimeoutError:
        supervisor.demand_alive(name)
        raise ClusterError(_("Node {name} isn't responding.", name=name)) from None
    if "error" in answer:
        raise ClusterError(_("Can't copy the state of node {name}: {reason}", name=name, reason=answer["error"]))
    return answer["value"]


async def leader(supervisor: Supervisor, timeout_s: float) -> str:
    """Poll until a node claims to be the leader. Each answers with [role, term], or None if it has no `role` field."""
    end_s = time.monotonic() + timeout_s
    while True:
        up = [name for name, status in supervisor.status.items() if status == UP]
        questions = (asyncio.wait_for(supervisor.children[name].ask("role"), ROLE_TIMEOUT_S) for name in up)
        answers = dict(zip(up, await asyncio.gather(*questions, return_exceptions=True), strict=True))
        claims = {name: answer for name, answer in answers.items() if isinstance(answer, list)}
        if leader_terms := {name: term for name, (role, term) in claims.items() if role == "leader"}:
            return max(leader_terms, key=leader_terms.__getitem__)  # A deposed leader has an older term.
        if up and all(answer is None for answer in answers.values()):
            raise ClusterError(_('These nodes have no role field. For leader() to work, set self.role = "leader".'))
        failure = supervisor.last_failure()
        if failure and len(supervisor.failed) == len(supervisor.names):
            raise ClusterError(failure)
        if time.monotonic() >= end_s:
            roles = supervisor.status | {name: role for name, (role, _term) in claims.items()}
            nodes = ", ".join(f"{name}: {role}" for name, role in roles.items())
            line = _("No leader after {seconds} s ({nodes}).", seconds=number(timeout_s, 2), nodes=nodes)
            raise TimeoutError(escape_controls(f"{line} {failure}".rstrip()))
        await asyncio.sleep(POLL_S)
