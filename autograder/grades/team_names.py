"""Normalizes team names, and recognizes the placeholders that mean "no team"."""

import re
import unicodedata

# Moodle's `defaultteam` string, from the English and Russian language packs of mod/assign.
MOODLE_DEFAULT_GROUPS = ("Default group", "Группа по умолчанию")
# Latin and Cyrillic capitals that look the same, as in "Команда A".
LOOKALIKES = str.maketrans("АВЕЁКМНОРСТХ", "ABEEKMHOPCTX")
SPREADSHEET_ERROR = re.compile(r"#[A-ZА-Я][A-ZА-Я/0_]+[!?]|Err:\d+")
# Matched against a name's lowercase words. The last line has Moodle's `noteam` and `multipleteams` strings.
PLACEHOLDER = re.compile(
    r"""
    (team\ |group\ |команда\ |группа\ )?(t\ ?b\ ?[acd]|none|n\ ?a|н\ ?д|нет|unknown|unassigned|pending)(\ yet|\ later)?
    |0|0\ 0+|xx+|nan|nil|null|empty|blank|missing|undefined|undecided|unsure|other|later|todo|yes|no|true|false
    |un(grouped|allocated|matched|paired|teamed)|no\ ?(team|group|partner|one|idea|preference)s?(\ .*)?
    |(not|to\ be|without|needs?|looking\ for)\ (an?\ |any\ |in\ |on\ |yet\ )*
      (team|group|partner|assigned|allocated|announced|applicable|chosen|confirmed|decided|determined|known|set|sure|yet)
      s?(\ yet)?
    |(works?\ |working\ )?(solo|alone|single|self|individual(ly)?)(\ work|\ project)?
    |dropped|withdrawn|absent|audit(or|ing)?|staff|ditto|same(\ as\ above)?
    |(пока\ |ещ[её]\ )?(нет|без|вне|не\ в|ищ(у|ет))\ (команд|групп|бригад|пар|данн)\w*|(пока|ещ[её])\ нет
    |(команда\ |группа\ |пока\ |ещ[её]\ )?не\ ?(назнач|распредел|определ|выбра|указа|извест|зада|реш|зна)\w*
    |да|один|одна|сам|сама|соло|самостоятельно|индивидуальн(о|ая|ый)(\ работа|\ проект)?|уточн\w+|позже|пусто
    |отсутствует|отчислен[аы]?|то\ же
    |(not\ a\ member\ of|member\ of\ more\ than|не\ является\ членом|член\ нескольких)\ .*
    """,
    re.VERBOSE,
)


def words(name: str) -> list[str]:
    return re.findall(r"[^\W_]+", unicodedata.normalize("NFKC", name).casefold())


def is_placeholder(name: str) -> bool:
    """Whether the name means "no team", as written by a person, a spreadsheet, or Moodle."""
    if SPREADSHEET_ERROR.fullmatch(name):
        return True
    text = " ".join(words(name))
    if not text:
        # An emoji (Unicode category So, "other symbol") is a name, but a dash or a question mark isn't.
        return not any(unicodedata.category(character) == "So" for character in name)
    return text.capitalize() in MOODLE_DEFAULT_GROUPS or bool(PLACEHOLDER.fullmatch(text))


def team_key(name: str) -> tuple[str, ...]:
    """Return a key that ignores case, spacing, leading zeros, and `LOOKALIKES`. Even so, `1 12` isn't `11 2`."""
    text = unicodedata.normalize("NFKC", name).upper().translate(LOOKALIKES).rstrip(".")
    # A spreadsheet can turn team 2 into 2.0.
    text = re.sub(r"^(\d+)[.,]0+$", r"\1", text)
    return tuple(part.lstrip("0") or "0" for part in re.findall(r"\d+|\S", text))


def natural_order(name: str) -> list[str]:
    """Return a sort key that puts Team 2 before Team 10, by padding numbers to the same width."""
    return [part.zfill(20) if part.isdigit() else part for part in re.findall(r"\d+|\D+", name.casefold())]
