"""Recognizes owners that name no one. Owners are free text, so only the obvious cases can be caught."""

import re

from faultlab.models.dr_plan import ALONE, DECIDE
from faultlab.models.failover import Step

# A placeholder even as part of a longer text, such as "TBD 2" or "whoever is awake".
PLACEHOLDER_WORDS = re.compile(
    r"\b(tb[acd]|to ?do|fixme|to be \w+|placeholder|unassigned|unknown|vacant|none|null|n a|xxx+|whoever"
    r"|(no|some|any|every) ?(one|body)"
    r"|никто|некто|кто (то|нибудь|либо|угодно)|любой|неизвестно|не ?назначен\w*|уточнить|вакансия)\b"
)
# A placeholder only on its own, since "team lead" is a person.
PLACEHOLDER_NAMES = re.compile(r"(the )?(team|all|any|na|owner|name|later|все|команда|нет|имя|потом)( \d+)?")
AUTOMATION = re.compile(
    r"(the |an? )?(auto|automatic|automation|bot|controller|cron|monitoring|robot|script"
    r"|автомат|автоматика|бот|контроллер|мониторинг|робот|скрипт)"
)


def lacks_owner(step: Step) -> bool:
    """Whether a manual step's owner is a placeholder, or a program is left to declare the disaster."""
    if step.name in ALONE:
        return False
    owner = " ".join(re.findall(r"[^\W\d_]+|\d+", step.owner.lower()))
    if not any(character.isalpha() for character in owner):
        return True
    if PLACEHOLDER_WORDS.search(owner) or PLACEHOLDER_NAMES.fullmatch(owner):
        return True
    return step.name == DECIDE and AUTOMATION.fullmatch(owner) is not None
