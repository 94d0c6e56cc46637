"""`review_client`, which `faultlab test-client` also calls."""

import os
import sys

from faultlab.i18n import _
from faultlab.live import browser
from faultlab.live.client_review import clients, recording
from faultlab.live.client_review.clients import ClientSpec
from faultlab.live.client_review.drawing import draw
from faultlab.live.client_review.options import BODY, DEADLINE_S, KEY_HEADER, Options
from faultlab.live.client_review.report import Report
from faultlab.live.progress import ProgressLine


class ClientReview(Report):
    """The result of `review_client`. It's true if there's no finding."""

    explains_itself = True  # for the pytest plugin

    def __repr__(self) -> str:
        return f"<ClientReview: {self.headline()}>"

    def _repr_html_(self) -> str:
        return str(draw(self))


def review_client(
    client: ClientSpec,
    *,
    deadline_s: float = DEADLINE_S,
    key_header: str = KEY_HEADER,
    body: str = BODY,
    python: str | os.PathLike[str] | None = None,
) -> ClientReview:
    """Run an HTTP client against misbehaving servers on loopback, and report what it does wrong."""
    options = Options(deadline_s, key_header, body)
    if browser.IN_BROWSER or os.name != "posix":
        return ClientReview(recording.replay(client, deadline_s))
    # A browser can't import what these need.
    from faultlab.live.client_review.processes import Processes
    from faultlab.live.client_review.runner import Runner

    try:
        with Processes() as processes, ProgressLine(_("Calling a healthy server")) as progress:
            prepared = clients.prepare(client, os.fspath(python or sys.executable), processes.folder)
            return ClientReview(Runner(prepared, options, processes, progress).run())
    except KeyboardInterrupt:
        raise KeyboardInterrupt from None  # without a screenful of our frames
