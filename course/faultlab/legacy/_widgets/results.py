"""Released names of `faultlab.widgets.results`."""

import re

from faultlab.i18n import _
from faultlab.sim.messages import Message
from faultlab.sim.trace import Finding
from faultlab.wording import said


def named(found: Finding) -> str:
    """The name of the property behind a finding, translated if the course defines it."""
    return said(found.name)


# Earlier releases exported these to translate by pattern. Messages need no patterns, so the tables are empty, and
# `translated` uses only the ones that a caller brings.
Forms = tuple[tuple[str, str], ...]
STOPPED = SUSPICIONS = REASONS = DIFFERENCES = ()


def translated(text: str, forms: Forms) -> str:
    """`said(text)`, unless `text` is a plain string that matches one of the (pattern, template) pairs."""
    for pattern, template in () if isinstance(text, Message) else forms:
        if found := re.fullmatch(pattern, text, re.DOTALL):
            return _(template, **found.groupdict())
    return said(text)
