"""A card carries its result as JSON."""

import json

import pytest

from faultlab.checks.judging.results import verdict_json
from faultlab.checks.judging.results.card import PARTLY, Verdict
from faultlab.i18n import speaking

TITLE = "Rules 1 and 2: A fast burn pages in time, and a blip doesn't page"


@pytest.mark.parametrize("language", ["en", "ru"])
def test_a_card_has_its_exact_score_rules_and_log_in_any_language(language):
    log = [["print('a  # b')", "✗ expected 1"]]
    verdict = Verdict("alert.fast", PARTLY, 1 / 3, "One.\nTwo.", title=TITLE, log=log)
    with speaking(language):
        result = json.loads(json.dumps(verdict._repr_mimebundle_()))[verdict_json.MIME_TYPE]
    expected = {"status": PARTLY, "fraction": 1 / 3, "rules": ["1", "2"], "message": "One.\nTwo.", "log": log}
    assert expected.items() <= result.items()
    assert (result["title"] == TITLE) == (language == "en")
