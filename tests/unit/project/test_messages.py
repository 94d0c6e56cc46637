"""`make messages` adds new strings to the right catalog, deletes unused ones, and leaves the rest alone."""

import pytest

from tests import messages

BREAKER = messages.HEADER + (
    '\n# Keep this short.\nmsgid "Open"\nmsgstr ""\n"Разо"\n"мкнут"\n'
    '\nmsgid "The breaker is closed."\nmsgstr "Предохранитель замкнут."\n'
)
USED = '_("Open")\n_("The breaker is closed.")\n'


@pytest.fixture
def write(tmp_path):
    def write(name, text):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")

    write(f"{messages.CATALOGS}/panel-breaker.po", BREAKER)
    write("course/faultlab/widgets/breaker/__init__.py", USED)
    return write


def catalog(root, name):
    return {message.id: message.string for path, message in messages.entries(root) if path.name == name}


def text_of(root):
    return (root / messages.CATALOGS / "panel-breaker.po").read_text("utf-8")


def test_an_up_to_date_catalog_is_unchanged(tmp_path, write):
    assert list(messages.update(tmp_path)) == []
    assert text_of(tmp_path) == BREAKER


def test_a_new_string_joins_its_folders_catalog_once(tmp_path, write):
    write("course/faultlab/widgets/breaker/extra.py", """f"<b>{i18n._('Trip')}</b>"\n_("Trip")\n_(variable)\n""")
    report = list(messages.update(tmp_path))
    line = text_of(tmp_path).split("\n").index('msgid "Trip"') + 1
    assert report == [f"{messages.CATALOGS}/panel-breaker.po:{line}: translate 'Trip'"]
    assert list(messages.update(tmp_path)) == report
    assert text_of(tmp_path) == BREAKER + '\nmsgid "Trip"\nmsgstr ""\n'


def test_a_new_panel_gets_its_own_catalog_even_if_it_reuses_a_string(tmp_path, write):
    awkward = 'Say "hi" \\ to\n{name}'
    write("course/faultlab/widgets/lease/__init__.py", f'_("Open")\nN_({awkward!r})\nngettext("a", "b", 2)\n')
    write("web/page/front.html.j2", '{{ say("Start") }}')
    list(messages.update(tmp_path))
    assert catalog(tmp_path, "panel-lease.po") == {awkward: "", ("a", "b"): ("", "", "")}
    assert catalog(tmp_path, "page.po") == {"Start": ""}
    assert text_of(tmp_path) == BREAKER


def test_unused_entries_are_deleted_with_their_comments(tmp_path, write):
    write("course/faultlab/widgets/breaker/__init__.py", "")
    assert len(list(messages.update(tmp_path))) == 2
    assert text_of(tmp_path) == messages.HEADER


def test_a_reworded_string_keeps_its_translation_as_a_comment(tmp_path, write):
    write("course/faultlab/widgets/breaker/__init__.py", USED.replace("is closed", "has closed"))
    list(messages.update(tmp_path))
    assert catalog(tmp_path, "panel-breaker.po") == {"Open": "Разомкнут", "The breaker has closed.": ""}
    assert '# Previous translation: "Предохранитель замкнут."' in text_of(tmp_path)


@pytest.mark.parametrize("name", ["course/faultlab/widgets/breaker/__init__.py", f"{messages.CATALOGS}/zz.po"])
def test_a_syntax_error_is_located_and_nothing_is_deleted(tmp_path, write, name):
    write(name, "\nwhat is this?\n")
    with pytest.raises(SyntaxError) as raised:
        list(messages.update(tmp_path))
    assert (raised.value.filename, raised.value.lineno) == (str(tmp_path / name), 2)
    assert text_of(tmp_path) == BREAKER
