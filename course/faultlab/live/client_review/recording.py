"""The runs that chapter 3.2's lab shows in a browser. See docs/contributing/chapters.md."""

import json
from dataclasses import asdict
from pathlib import Path

from faultlab.i18n import _
from faultlab.live import browser
from faultlab.live.client_review.clients import name_of
from faultlab.live.client_review.observations import Attempt, Call, Key, Observations
from faultlab.live.client_review.options import ClientReviewError
from faultlab.live.client_review.scenarios import Answer

FILE = Path(__file__).with_name("recording.json")


def replay(client: object, deadline_s: float) -> Observations:
    # On Windows, a user's function that happens to have the same name mustn't get our recording.
    if browser.IN_BROWSER:
        for run in load():
            if (run.client, run.deadline_s) == (name_of(client), deadline_s):
                browser.say_recorded("review_client")
                print(_("Editing the client doesn't change the recording."))
                return run
    raise ClientReviewError(_("Testing a client needs the installed course, on Linux, macOS, or WSL."))


def load() -> list[Observations]:
    runs = json.loads(FILE.read_text("utf-8"))
    for run in runs:
        for call in run["calls"]:
            call["attempts"] = tuple(
                Attempt(**attempt | {"answer": Answer(attempt["answer"]), "key": Key(attempt["key"])})
                for attempt in call["attempts"]
            )
        run["calls"] = tuple(Call(**call) for call in run["calls"])
    return [Observations(**run) for run in runs]


def save(runs: list[Observations]) -> None:
    FILE.write_text(json.dumps(list(map(asdict, runs))) + "\n", "utf-8")
