"""Action logs and incident files: anything valid runs, and anything else gets one line that says where it's wrong."""

import random
import re
import tomllib

import pytest

from faultlab.authoring.build import ROOT
from faultlab.i18n import speaking
from faultlab.models.oncall import incidents
from faultlab.models.oncall.actions import ACTIONS_MAX, VERBS, Action, parse_log
from faultlab.models.oncall.debrief import outcome
from faultlab.models.oncall.drill import Drill, replay
from faultlab.models.oncall.scenario import choose
from faultlab.models.oncall.telemetry import SIGNALS, SPLITS
from faultlab.models.oncall.traces import traces_in
from tests.oncall import debrief, is_solved
from tests.sampling import examples

EXAMPLE, SECOND_FAULT = re.findall(r"```toml\n(.*?)```", (ROOT / "docs" / "incidents.md").read_text("utf-8"), re.DOTALL)


def random_actions(rng, count):
    times_s = sorted(rng.randrange(0, 1800, 10) for _action in range(count))
    verbs = rng.choices(list(VERBS), k=count)
    return [
        Action(at_s, verb, tuple(map(rng.choice, VERBS[verb].arguments)))
        for at_s, verb in zip(times_s, verbs, strict=True)
    ]


def loaded(tmp_path, content):
    path = tmp_path / "mine.toml"
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return incidents.load(path)


@pytest.mark.slow
def test_any_valid_log_round_trips_and_replays_to_sane_telemetry():
    rng = random.Random(1)
    for seed in range(examples(10)):
        actions = random_actions(rng, rng.choice([3, 15, ACTIONS_MAX]))
        assert parse_log([str(action) for action in actions]) == actions
        drill = replay(choose("expert" if seed % 2 else "any", seed), actions)
        assert all(0 <= bad <= 1 for bad in outcome(drill).error_rates)
        assert len(traces_in(drill.frames[-1], seed)) == 6
        for component, signals in SIGNALS.items():
            for signal in signals:
                for split in ("", *SPLITS.get(component, ())):
                    point = drill.telemetry.point(component, signal, split, rng.randrange(len(drill.frames)))
                    assert all(0 <= value < 1e6 for value in point.values()), (seed, component, signal, split)


@pytest.mark.slow
def test_any_two_faults_page_and_replay_or_are_too_small(tmp_path):
    rng = random.Random(4)
    paged = 0
    for seed in range(examples(25)):
        content = '[pair]\ntitle = "t"\ncause = "c"\nclue = "gateway errors"\n'
        content += f'change = "{rng.choice(["", "config"])}"\nalso.after_s = [-400, 1200]\n'
        for prefix in ("", "also."):
            effect, (targets, size_max) = rng.choice(list(incidents.EFFECTS.items()))
            content += f'{prefix}effect = "{effect}"\n{prefix}targets = ["{rng.choice(targets)}"]\n'
            content += f"{prefix}size = [{size_max / 2}, {size_max}]\n{prefix}fills_s = {rng.choice([60, 3000])}\n"
        try:
            report = debrief(choose("any", seed, loaded(tmp_path, content)), *map(str, random_actions(rng, 1)))
        except ValueError as error:
            assert "too small to page" in str(error), content
        else:
            paged += 1
            assert 0 <= report.score <= 100 and all(0 <= bad <= 1 for bad in report.yours.error_rates), content
    assert paged > 15


def test_a_corrupted_line_parses_or_is_named():
    rng = random.Random(2)
    for _case in range(examples(500)):
        line = str(random_actions(rng, 1)[0])
        cut = rng.randrange(len(line))
        corrupted = line[:cut] + rng.choice(["", " ", "\n", "9", ":", "-", "{0}", "٣", "\x1b"]) + line[cut + 1 :]
        try:
            [_first, action] = parse_log(["0:00 failover", corrupted])
        except ValueError as error:
            assert str(error).startswith("Line 2 of the action log: ") and str(error).isprintable()
        else:
            assert action.command == " ".join(corrupted.split()[1:])


@pytest.mark.parametrize(
    ("log", "message"),
    [
        ("0:10 failover", "must be a list"),
        (["0:10 failover"] * 10**6, "has 1000000 lines, and the limit is 30"),
        ([("0:10", "failover")], "Line 1 .* expected a string"),
        (["0:10 " + "x" * 10**6], "Line 1 .* at most 60 characters"),
        (["failover"], "expected a time"),
        (["30:00 failover"], "the drill ends at 30:00"),
        (["30:01 failover"], "the drill ends at 30:00"),
        (["2:00 failover", "1:00 failover"], "Line 2 .* earlier"),
        (["1:00 reboot"], "unknown action 'reboot'"),
        (["1:00 shed accounts 60"], r"expected “shed accounts\|payments 0\|25\|50\|80”"),
    ],
    ids=range(10),
)
def test_a_malformed_log_says_what_is_wrong(log, message):
    with pytest.raises(ValueError, match=message):
        parse_log(log)
    with speaking("ru"), pytest.raises(ValueError, match=r"[Жж]урнал"):
        parse_log(log)


def test_every_built_in_incident_has_both_languages_a_source_and_a_chapter():
    for incident in incidents.built_in().values():
        assert all(text.keys() == {"en", "ru"} for text in (incident.title, incident.cause, incident.remedy))
        assert incident.source and incident.url
        assert (ROOT / "course" / "src" / f"{incident.chapter}.md").exists()


@pytest.mark.parametrize("saved", [str.encode, lambda text: text.replace("\n", "\r\n").encode("utf-8-sig")])
def test_the_documented_incident_can_be_solved(tmp_path, saved):
    assert is_solved(debrief(choose("any", 1, loaded(tmp_path, saved(EXAMPLE)))))


@pytest.mark.parametrize(
    ("fault", "cure"),
    [
        ('effect = "slow"\ntargets = ["primary"]\nsize = 8\nchange = "config"', "3:00 failover"),
        ('effect = "errors"\ntargets = ["accounts"]\nsize = 0.5\nchange = "config"', "0:00 rollback c6"),
    ],
    ids=["runbook", "no runbook"],
)
def test_an_instructors_incident_rewards_a_cure_and_not_doing_nothing(tmp_path, fault, cure):
    scenario = choose("any", 1, loaded(tmp_path, f'[mine]\ntitle = "t"\ncause = "c"\nclue = "gateway errors"\n{fault}'))
    assert debrief(scenario).score == 0 and debrief(scenario, cure).score >= 80


def test_the_documented_second_fault_takes_a_second_action(tmp_path):
    report = debrief(choose("any", 1, loaded(tmp_path, EXAMPLE + SECOND_FAULT)))
    assert [action.command for action in report.good.actions] == ["reads primary", "scale payments 4"]
    assert is_solved(report)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        ("", "has no incidents"),
        ("#" * 200_000, "larger than"),
        (EXAMPLE.encode("utf-16"), "UTF-8"),
        ('effect = "slow"', "must be inside a table"),
        ("[a\n", "line 1"),
        (EXAMPLE + "sise = 3", r"\.sise: unknown key"),
        (EXAMPLE.replace('"slow"', '"slwo"'), r"\.effect: 'slwo' isn't allowed here \(choose from errors, slow"),
        (re.sub("size = .*", "size = [9, 2]", EXAMPLE), r"\.size: expected a number"),
        (re.sub("clue = .*", "", EXAMPLE), r"\.clue: this key is required"),
        (EXAMPLE + 'url = "javascript:alert(1)"', r"\.url: expected"),
        (EXAMPLE + 'settings = ["failover"]', r"\.settings: 'failover' isn't allowed"),
        (EXAMPLE + "also = 3", r"\.also: expected a table"),
        (EXAMPLE + SECOND_FAULT + 'also.change = "config"', r"\.also\.change: unknown key"),
        (EXAMPLE + SECOND_FAULT.replace("-300", "-500"), r"\.also\.after_s: .* from -400 to 1200"),
        (EXAMPLE + SECOND_FAULT.replace('"payments"', '"payments", "workers"'), r"\.also\.targets: expected one"),
    ],
    ids=range(15),
)
def test_a_malformed_file_says_what_is_wrong_and_where(tmp_path, content, message):
    with pytest.raises(ValueError, match=rf"mine\.toml: .*{message}"):
        loaded(tmp_path, content)


@pytest.mark.slow
def test_an_incident_with_any_value_under_any_key_pages_or_is_rejected(tmp_path):
    rng = random.Random(3)
    values = ["0", "1", "-1", "0.5", "nan", "inf", "true", '""', '"deploy"', '"cache"', "[]", "[[1]]", "{}", "{a = 1}"]
    keys = [*next(iter(tomllib.loads(EXAMPLE).values())), "change", "settings", "lasts_s", "ramp_s", "level", "log"]
    paged = 0
    for seed in range(examples(150)):
        key = rng.choice(keys)
        content = re.sub(rf"(?m)^{key} = .*\n", "", EXAMPLE) + f"{key} = {rng.choice(values)}\n"
        try:
            paged += bool(Drill(choose("any", seed, loaded(tmp_path, content))).alert)
        except ValueError as error:
            assert re.search(rf"mine\.toml: \S+\.({key}|clue|targets): |too small to page", str(error)), content
    assert paged > 5


@pytest.mark.parametrize("time", ["29:41", "29:50", "29:51", "29:55", "29:59"])
def test_an_action_just_before_the_end_starts_with_the_last_step(time):
    actions = parse_log(["29:45 restart cache", f"{time} failover"])
    assert [str(action) for action in actions] == ["29:50 restart cache", "29:50 failover"]
