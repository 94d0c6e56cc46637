"""Someone who studies alone has no instructor, so no message may leave them waiting for one."""

import re

import pytest

from tests import messages

INSTRUCTOR = re.compile(r"instructor|teacher|преподавател|\bучител", re.IGNORECASE)
# Text that anyone may see has to say that this part is about a class.
ABOUT_A_CLASS = {
    "en": re.compile(r"\b(in a class|on a class hub|teach a class)", re.IGNORECASE),
    "ru": re.compile(r"в группе|групп[уы]", re.IGNORECASE),
}
# The beginnings of the messages that appear only on a class's shared exchange, or only in the staff's own tools.
CLASS_ONLY = (
    "Can't find the course's exchange folder",
    "Couldn't submit {name} because {inbound}",
    "Nothing was submitted because the ID",
    "Submitted {name}. Once your instructor",
    "Waiting for your instructor to grade",
    "Your instructor hasn't released feedback",
    "Your instructor's grade",
    "Awaiting your instructor's grade",
    "Staff changed this score",
    "Extra credit from staff",
    "Adjustment by staff",
    "entered or adjusted by staff",
    "the notebook or its score changed after staff's entry",
    "Only course staff can do this",
    "{name} has no notebook. Staff enter",
    "The staff share this account",
    "Username of a staff member",
    "Preparing the staff folder",
    "Name at least one staff member",
    "Couldn't prepare the staff folder",
    "Done. Next steps:",
    "Didn't enroll {names}",
    "Show Instructor Tools",
    "Prepare a five-minute oral exam",
    "For the examiner",
    "Oral exam: examiner's answers",
)


def assumes_an_instructor(text: str, language: str) -> bool:
    return bool(INSTRUCTOR.search(text)) and not ABOUT_A_CLASS[language].search(text)


def test_only_messages_for_a_class_assume_an_instructor():
    found = []
    for _path, message in messages.entries(messages.ROOT):
        english = message.id if isinstance(message.id, str) else message.id[0]
        if assumes_an_instructor(str(message.id), "en") or assumes_an_instructor(str(message.string), "ru"):
            found.append(english)
    advice = "Say what a learner can do alone. If only a class can see the message, add it to CLASS_ONLY."
    assert [text for text in found if not text.startswith(CLASS_ONLY)] == [], advice
    assert [start for start in CLASS_ONLY if not any(text.startswith(start) for text in found)] == []


@pytest.mark.parametrize("language", ["en", "ru"])
def test_no_chapter_assumes_an_instructor(language):
    for path in sorted((messages.ROOT / "course" / language).glob("*.ipynb")):
        lines = path.read_text("utf-8").splitlines()
        assert [line for line in lines if assumes_an_instructor(line, language)] == [], path.name
