"""Released names of `faultlab.widgets.paxos`."""

from faultlab.i18n import N_, _
from faultlab.legacy._widgets.labels import released
from faultlab.sim.trace import Finding
from faultlab.widgets.paxos import _words
from faultlab.wording import said

words = released("paxos.words", _words)

HUES = 4
REASONS = PARTS_OF_REASONS = ()
INVARIANTS = {
    "agreement": N_("Agreement"),
    "validity": N_("Validity"),
    "one value in a ballot": N_("One value per ballot"),
    "promises are kept": N_("Promises are kept"),
    "what is learned is chosen": N_("Learned values are chosen"),
    "a value is chosen": N_("A value is chosen"),
    "a client is answered": N_("A client is answered"),
}


def told(finding: Finding) -> Finding:
    """A finding of `judge_remembering` in the learner's language, with ballots by their names."""
    name = _(INVARIANTS[finding.name]) if finding.name in INVARIANTS else finding.name
    return Finding(name, finding.kind, finding.status, reason(finding.because), finding.event)


def reason(sentence: str) -> str:
    """A message from `models/paxos.py` in the current language."""
    return said(sentence)
