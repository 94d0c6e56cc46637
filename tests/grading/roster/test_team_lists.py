"""Team lists as instructors and LMSs write them. A slip may leave a student alone, but never with strangers."""

import csv
import io
import json
import random
from collections import defaultdict
from contextlib import suppress
from pathlib import Path

import pytest

from autograder.grades import enrollment
from autograder.lms.students import roster
from autograder.workflow import instructor, sources
from autograder.workflow.course import CourseError
from tests.sampling import examples

CLASS = "username,name,email\ns1,Ann Lee,a@x.org\ns2,Bob Ray,b@x.org\ns3,Cy Oh,c@x.org\ns4,Di Fox,d@x.org\n"
HEADERS = [
    *("Team", "Teams", "Team No.", "Team #", "Project Team", "team_id", "Team (final)", "Group", "Groups"),
    *("Group Number", "group_name", "Project group", "Команда", "№ команды", "Название команды", "Бригада"),
    *("Номер бригады", "Группа", "Группы", "Подгруппа"),
]
PLACEHOLDERS = [
    *("", "TBD", "t.b.a.", "N/A", "#N/A", "none", "-", "???", "0", "Unassigned", "no team", "No groups", "solo"),
    *("not assigned yet", "Default group", "нет", "Без группы", "не распределён", "индивидуально", "н/д"),
    *("Группа по умолчанию", "Член нескольких групп", "#REF!", "#DIV/0!", "#ИМЯ?"),
    "Not a member of any group, so unable to make submissions.",
    "Member of more than one group, so unable to make submissions.",
    "Не является членом какой-либо группы, поэтому не может отправлять ответы на задание.",
    "Член нескольких групп, поэтому не может отправлять ответы на задание.",
]
SPELLINGS = [
    ["Red Fox", "red  fox", "RED\xa0FOX.", "RedFox"],
    ["Ёж", "еж", "Е\u0308ж"],
    ["Команда A", "команда а"],
    ["2", "02", "2.0", "\uff12"],
    ["1 12"],
    ["11 2"],
    ["C++"],
    ["C#"],
    ["🚀"],
    ["No Limits"],
    ["Null Pointers"],
]


def read(text):
    """The members of each team, and the notes."""
    parsed = roster._parse_text(text)
    people, notes = parsed.people, parsed.notes
    teams = defaultdict(list)
    for person in people:
        if person.team:
            teams[person.team].append(person.name or person.keys[0][1])
    return dict(teams), "\n".join(notes)


@pytest.mark.slow
def test_a_list_gives_the_same_teams_however_it_is_spelled():
    for rng in map(random.Random, range(examples(200))):
        teams = [[f"s{team}{n}" for n in range(rng.randint(1, 4))] for team in range(rng.randint(1, 5))]
        rows = [[student, rng.choice(PLACEHOLDERS)] for student in ("x1", "x2", "x3")]
        for members, names in zip(teams, rng.sample(SPELLINGS, len(teams)), strict=True):
            rows += [[student, rng.choice(names)] for student in members]
        rng.shuffle(rows)
        text = io.StringIO()
        header = [rng.choice(["id", "NetID", "uid", "Логин", "Member"]), rng.choice(HEADERS)]
        csv.writer(text, delimiter=rng.choice(",;\t")).writerows([header, *rows])
        assert sorted(map(sorted, read(text.getvalue())[0].values())) == teams, text.getvalue()
        at = rng.randrange(len(text.getvalue()))
        with suppress(CourseError):
            read(text.getvalue()[:at] + rng.choice(',;"\n@ ') + text.getvalue()[at + 1 :])


@pytest.mark.parametrize("value", PLACEHOLDERS)
def test_a_placeholder_is_not_a_team(value):
    assert read(f"id;Groups\ns1;{value}\ns2;{value}\n")[0] == {}


@pytest.mark.parametrize(
    "text",
    [
        'Team,username\nRed,"s1, s2"\nBlue,s3',
        "Team,Members\nRed,s1,s2\nBlue,s3,TBD",
        'Команда;Состав\nRed;"s1\ns2"\nBlue;s3',
        "Team,Student\nRed,s1; s2\nBlue,s3",
        "Team,Member 1,Member 2\nRed,s1,s2\nBlue,s3,-",
        "Бригада,Капитан,Участник 2\nRed,s1,s2\nBlue,s3",
        'Team,Leader,Members\nRed,s1,"s1, s2"\nBlue,s3,\n,,"s4, s5"',
        "id,Team,Teammate 1,Teammate 2\ns1,Red,s2\ns2,Red,s1\ns3,Blue",
        "Team,Student 1 ID,Student 2 ID\nRed,s1,s2\nBlue,,s3",
        "id,Team\ns1,\ns1,Red\ns2,Red\ns2,red\ns3,Blue",
        "id,Группа,Команда\ns1,ИУ7-31,Red\ns2,ИУ7-32,Red\ns3,ИУ7-31,Blue",
        'id,Groups\ns1,"Section A, Red"\ns2,"Red, Section A"\ns3,Blue\ns4,Section A\ns5,Section A',
        'id,Groups\ns1,"A, Red"\ns2,"A, Red"\ns3,Blue\ns4,A\ns5,A',
        'id,Groups\ns1,Red\ns2,Red\ns3,Blue\nteacher,"Blue, Red"',
    ],
)
def test_each_layout_gives_the_same_teams(text):
    assert read(text)[0] == {"Red": ["s1", "s2"], "Blue": ["s3"]}


def test_usernames_that_look_like_headers_are_students():
    members = ["student1", "student2", "student3"]
    assert read("Team,Members\nRed," + ",".join(members))[0] == {"Red": members}


@pytest.mark.parametrize(
    ("text", "teams", "note"),
    [
        ("Team,id\nRed,s1\n,s2\nBlue,s3\n,s4", {"Red": ["s1"], "Blue": ["s3"]}, "cells were merged"),
        ("id,Team\ns1,Red\ns2,Red/Blue", {"Red": ["s1"]}, "no team: s2 (Red, Blue)"),
        ("id,Taem\ns1,Red\ns2,Red", {}, "Ignored columns: Taem."),
        ("name,emial,Team\nAnn,a@x.org,Red", {"Red": ["Ann"]}, "Ignored columns: emial."),
        ("id,Группа\ns1,ИУ7-31\ns2,ИУ7-31", {}, "class sections, such as ИУ7-31"),
        ("id,Group\ns0,B\n" + "".join(f"s{n},A\n" for n in range(1, 10)), {}, "class sections, such as A"),
        ("id,Section,Team\ns1,A,1\ns2,B,1", {"1": ["s1", "s2"]}, "different sections (column Section): 1."),
    ],
)
def test_a_doubtful_list_gets_a_note(text, teams, note):
    found, notes = read(text)
    assert found == teams and note in notes


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("id,Team\ns1,Red\ns1,Blue", "Lines 2 and 3 put s1 in two teams"),
        ("Team,Member 1,Member 2\n1,s1,s2\n1,s3,s4", "Lines 2 and 3 both list a team named 1"),
        ("id,Lab team,Project team\ns1,A,X\ns2,A,Y", "Lab team and Project team"),
        ("id,Группа,Бригада\ns1,А,1\ns2,А,1\ns3,Б,1\ns4,Б,1", "numbers its own teams"),
        ('Team,Members\nRed,"Lee, Ann"', "Line 2: is 'Lee, Ann' one student or two"),
        ('username\n"s1, s2"', "Line 2: 's1, s2' seems to list several"),
        ("Team,usrname\nRed,s1", "found: Team, usrname"),
        ("Team,Members\nRed," + "a" * 100_000, "Line 2: a value exceeds"),
    ],
    ids=lambda value: value[:30],
)
def test_an_ambiguous_list_is_rejected(text, cause):
    with pytest.raises(CourseError, match=cause):
        read(text)


@pytest.fixture
def enrolled(school):
    Path("course.toml").write_text("[assignments.counter]\nweight = 10\nteams = true\n")
    school.roster(CLASS)
    return school


def stored():
    return enrollment.teams(Path("grading").absolute(), "counter")


def test_a_partial_list_prints_its_teams_and_changes_no_names(enrolled):
    output = enrolled.roster("Team,Member 1,Member 2\nRed,Lee,b@x.org\nBlue,S3\n", "--assignment", "counter")
    assert (
        "  Blue: s3 (Cy Oh)\n  Red: s1 (Ann Lee), s2 (Bob Ray)\nNo team: s4.\nThese teams apply to counter." in output
    )
    assert "new-term" not in output and "Added" not in output
    assert "Added" not in enrolled.roster("Team,Student\nBLUE,s4\n")
    assert stored() == [["s1", "s2"], ["s3", "s4"]]


def test_a_later_list_neither_joins_strangers_nor_clears_the_teams(enrolled):
    enrolled.roster("id,team\ns1,1\ns2,1\n")
    assert "already has s1, s2" in enrolled.roster("id,team\ns3,1\ns4,1\n", status=1)
    enrolled.roster("id,Groups\ns1,\ns2,\n")
    enrolled.roster("id,Группа\ns1,ИУ7-31\ns2,ИУ7-31\ns3,ИУ7-31\n")
    assert stored() == [["s1", "s2"]]


def test_a_stored_placeholder_team_is_kept_with_a_warning_until_it_is_regrouped(enrolled):
    earlier = {"dropped": [], "roster_teams": {"s3": "TBD", "s4": "TBD"}, "recorded": {}}
    Path("grading/enrollment.json").write_text(json.dumps(earlier))
    assert 's3, s4 are still in a team named "TBD"' in enrolled.roster("id,team\ns1,Red\n")
    for day, student in enumerate(["s3", "s4"], start=1):
        enrolled.hand_in(student, enrolled.work(student), when=f"2026-01-0{day} 10:00:00")
    course = enrolled.course()
    sources.register(course, "counter")
    assert "looks like a placeholder" in "".join(instructor.collect(course, "counter").renamed.notes)
    assert enrolled.labels() == {"s3": "s4", "s4": "s4"}
    enrolled.roster("id,team\ns3,TBD\ns4,TBD\n", "--assignment", "counter")
    instructor.collect(course, "counter")
    assert enrolled.labels() == {"s3": "s3", "s4": "s4"}


def test_canvas_groups_can_be_named_with_numbers(school):
    listed = "Student,ID,SIS Login ID,Team\nAnn,5021,a,1\nBob,5022,b,1\nCy,5023,c,team_2\nDi,5024,d,team_2\n"
    school.roster(listed, school.download({"1_5021_88314_x.ipynb": "one", "team_2_5024_88315_x.ipynb": "two"}))
    assert school.labels() == {"a": "one", "b": "one", "c": "two", "d": "two"}


@pytest.mark.parametrize(
    "name", ["Default group_assignsubmission_file/x", "Группа по умолчанию_assignsubmission_file_x"]
)
def test_the_submission_of_moodles_default_group_is_explained(school, name):
    download = school.download({f"{name}.ipynb": "whose", "Ann Lee_7_assignsubmission_file/x.ipynb": "own"})
    assert "students without a group share this submission" in school.roster(CLASS, download, status=1)
    assert school.labels() == {"s1": "own"}


def test_a_table_in_place_of_submissions_points_to_the_right_command(school):
    for name, advice in [("my class.csv", "--roster 'my class.csv'"), ("a.TSV", "--from a.TSV"), ("a.xlsx", "as CSV")]:
        Path(name).write_text(CLASS)
        output = school("import", name, status=1)
        assert advice in output and output.count("\n") == 1
