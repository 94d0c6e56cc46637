"""A drill's action log still opens, with the built-in incidents or with an instructor's."""

import pytest

from faultlab.models.oncall import incidents
from tests.compatibility.record_drills import play
from tests.compatibility.releases import each_saved, read_json
from tests.sampling import THOROUGH

pytestmark = each_saved("drills")


@pytest.mark.slow
def test_a_log_gets_the_same_incident_and_score(saved):
    logs = read_json(saved / "logs.json")
    # The sample has a level, the instructor's incident, and every kind of action.
    for log in logs if THOROUGH else [logs[1], *logs[-2:]]:
        result = play(log["run"], saved)
        if saved.parent.name == "61bdc56":  # Its simulation had mistakes that we've corrected, so the score may differ.
            assert result["incident"] == log["result"]["incident"], log["run"]
            assert len(result["effects"]) == len(log["run"]["actions"]) and 0 <= result["score"] <= 100, log["run"]
        else:
            assert result == log["result"], log["run"]


def test_every_key_of_an_incident_is_read(saved):
    incident = incidents.load(saved / "incidents.toml")["slow-payments"]
    assert incident.title == {"en": "A slow release", "ru": "Медленный релиз"}
    assert (incident.effect, incident.targets, incident.change) == ("slow", ("accounts", "payments"), "deploy")
    assert (incident.size, incident.ramp_s, incident.lasts_s) == ((8, 12), (30, 90), (3000, 3000))
    assert ([action.command for action in incident.settings], incident.settings_chance) == (["retries 3"], 0.5)
    assert (incident.level, incident.chapter, incident.log) == ("easy", "3.8-operations", "lock wait exceeded")
    assert (incident.source, incident.url) == ("Our postmortem", "https://example.org/postmortem")
