"""What each kind of finding would do in production, and where chapter 3.2 explains the fix."""

import os
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote

from faultlab.authoring import badge
from faultlab.i18n import N_, _, language
from faultlab.live import browser
from faultlab.live.client_review.judge import Kind
from faultlab.workspace import material

CHAPTER = "3.2-resilience"


class Advice(NamedTuple):
    title: str
    impact: str
    fix: str
    section: str  # the heading in the chapter


ADVICE = {
    Kind.DUPLICATE_WRITE: Advice(
        N_("Duplicate write"),
        N_("A lost or slow response repeats the write, so a customer is charged twice."),
        N_("Create one idempotency key for each call and send it with every attempt, or don't resend the write."),
        N_("When is a retry safe?"),
    ),
    Kind.MISSED_DEADLINE: Advice(
        N_("Missed deadline"),
        N_("Stuck calls pile up and hold threads and connections, until your own service stops responding."),
        N_("Limit the whole call, including its retries, its waits, and its body. A read timeout limits only silence."),
        N_("Deadlines"),
    ),
    Kind.EARLY_RETRY: Advice(
        N_("Early retry"),
        N_("An overloaded server gets more requests just when it asked for fewer, and the early retries fail too."),
        N_("Wait as long as Retry-After says, in seconds or as a date. If that would pass the deadline, give up."),
        N_("5. Retries"),
    ),
    Kind.RETRIED_PERMANENT_ERROR: Advice(
        N_("Retried permanent error"),
        N_("A request that can never succeed multiplies the server's load, and its caller waits longer for the error."),
        N_("Retry only transient failures, such as timeouts, lost connections, 429, and 503."),
        N_("5. Retries"),
    ),
    Kind.LOCKSTEP: Advice(
        N_("Retries in lockstep"),
        N_("Callers that fail together retry together, and each burst can overload a recovering server again."),
        N_("Add jitter by waiting a random time between zero and the backoff."),
        N_("Kinds of jitter"),
    ),
}


def citation(section: str) -> str:
    return _("Chapter 3.2: {section}", section=_(section).lstrip("0123456789. "))


def link_to(section: str) -> str:
    """Return the section's URL on the course's site or, if there's no site, in the installed chapter."""
    if browser.IN_BROWSER:
        return _fragment(section)  # Only the chapter itself can show a review there.
    if address := badge.public_address():
        return f"{badge.site_url(address)}{language()}/{CHAPTER}.html{_fragment(section)}"
    return _installed_chapter().as_uri() + _fragment(section)


def link_from_notebook(section: str) -> str:
    """JupyterLab can't follow a file URL, but it opens a path that's relative to the notebook."""
    link = link_to(section)
    own_copy = Path("..", language(), f"{CHAPTER}.ipynb")  # if the notebook is among the chapters
    if own_copy.exists() and not browser.IN_BROWSER:
        return os.path.relpath(own_copy) + _fragment(section)
    if link.startswith("file:"):
        return quote(os.path.relpath(_installed_chapter())) + _fragment(section)
    return link


def _installed_chapter() -> Path:
    return material.ROOT / "course" / language() / f"{CHAPTER}.ipynb"


def _fragment(section: str) -> str:
    return "#" + _(section).replace(" ", "-")
