"""Finds the columns of a roster that name the teams, or that list a team's members side by side."""

import re
from collections import defaultdict
from collections.abc import Mapping

TEAM = "teams?|команд[аы]|бригад[аы]"
GROUP = "groups?|групп[аы]|подгрупп[аы]"
PREFIX = "(?:name|number|название|имя|номер|no|n)?(?:of)?"
SUFFIX = "(?:names?|title|number|num|nr|no|id|code|assignment|номер|название|n)?"
PURPOSE = "final|finalproject|project|capstone|assignment|assigned|work|проектн(?:ая|ой)|рабоч(?:ая|ей)"
# Header patterns, from the strongest sign of teams to the weakest. A plain group is often a whole section.
RANKS = [
    re.compile("team|teamname|команда|бригада"),
    re.compile(f"{PREFIX}(?:{PURPOSE}|lab|student|your)?(?:{TEAM}){SUFFIX}(?:проекта)?"),
    re.compile(f"{PREFIX}(?:{PURPOSE})(?:{GROUP}){SUFFIX}"),
    re.compile("group|groupname|группа"),
    re.compile(f"{PREFIX}(?:lab|student|your|canvas|moodle)?(?:{GROUP}){SUFFIX}"),
]
FIRST_GROUP_RANK = 3  # from this index on, a header says only "group"
SEVERAL_GROUPS = {"groups", "groupnames", "группы"}
SECTION = re.compile(r"sections?|cohort|class|tutorial|поток|(учебная|академическая)группа")

MEMBER = re.compile(r"(?:team|group)?(?:member|student|partner|teammate|participant)|участник|студент|членкоманды")
LEADER = re.compile(r"(?:team|group)?(?:captain|leader|lead)|капитан(?:команды)?|лидер|бригадир")
MEMBER_LIST = re.compile(
    r"(?:team|group)?(?:members?|students|participants|teammates)(?:names|ids|emails|usernames)?|names|ids|emails|"
    r"usernames|logins|netids|(?:участники?|студенты|состав|члены)(?:команды|бригады|группы)?|логины"
)
# The field of a column whose cells can be IDs, email addresses, or names, one or several.
ANYONE = "members"
NON_STUDENT_FIELDS = {"team", "group", "section"}

Columns = dict[str, int]  # one student's column indexes, by field


def title_of(cell: str) -> str:
    """Normalize a column's header: lowercase, without spaces or punctuation."""
    return re.sub(r"[\W_]", "", cell.casefold().replace("ё", "е"))


def _bare_title(cell: str) -> str:
    """Like `title_of`, without a remark at the end: "Team (optional)" is "team"."""
    return title_of(re.sub(r"\([^()]*\)$", "", cell))


def team_rank(cell: str) -> int | None:
    """Return a header's index in RANKS, or None if it isn't a team column."""
    title = _bare_title(cell)
    return next((rank for rank, pattern in enumerate(RANKS) if pattern.fullmatch(title)), None)


def is_group_column(cell: str) -> bool:
    """Whether the header says only "group", which could mean either teams or class sections."""
    return (team_rank(cell) or 0) >= FIRST_GROUP_RANK


def team_columns(header: list[str]) -> list[int]:
    """Return the columns that could name the teams, the most likely first."""
    ranked = [(rank, index) for index, cell in enumerate(header) if (rank := team_rank(cell)) is not None]
    return [index for _rank, index in sorted(ranked)]


def member_columns(header: list[str], fields: Mapping[str, str]) -> list[Columns]:
    """Return each member's columns in a list with one row per team, such as `Member 1, Member 2`, or else []."""
    members: dict[str, Columns] = defaultdict(dict)
    has_team_column = bool(team_columns(header))
    titles = [_bare_title(cell) for cell in header]
    has_student_column = any(title in fields and fields[title] not in NON_STUDENT_FIELDS for title in titles)
    for index, title in enumerate(titles):
        numbers = re.findall(r"\d+", title)
        field_title, is_member = MEMBER.subn("", re.sub(r"\d+", "", title), count=1)  # "member2email" -> "email"
        if has_student_column and re.search("partner|teammate", title):
            continue  # each student has their own row
        if LEADER.match(title):
            member, field_title = "leader", LEADER.sub("", title, count=1)
        elif len(numbers) == 1 and (is_member or (has_team_column and not has_student_column)):
            member = numbers[0]
        elif is_member and not field_title and titles.count(title) > 1:
            member = f"column {index}"
        else:
            continue
        field = fields.get(field_title) if field_title else ANYONE
        if field and field not in NON_STUDENT_FIELDS and not title.isdigit():
            members[member].setdefault(field, index)
    list_column = member_list_column(header)
    if list(members) == ["leader"] and not has_student_column and list_column is not None:
        members["others"] = {ANYONE: list_column}
    return list(members.values()) if len(members) > 1 else []


def member_list_column(header: list[str]) -> int | None:
    matches = [index for index, cell in enumerate(header) if MEMBER_LIST.fullmatch(title_of(cell))]
    return matches[0] if matches and team_columns(header) else None
