"""An update replaces the text that the site put in a notebook, rather than keeping it as the learner's."""

import json

import pytest

from faultlab.authoring.build import ROOT
from web import lite, outline
from web.exercises import adapt_exercise
from web.page import updates


def on_site(path):
    adapt = lite.adapt_chapter if path.startswith("course") else adapt_exercise
    return adapt(json.loads((ROOT / path).read_bytes()), (ROOT / path).stem, path.split("/")[1])


def update(copy, path, language="en"):
    versions = [on_site(path), on_site(path.replace("/en/", "/ru/"))]
    request = {"copy": copy, "versions": versions, "language": language, "name": "x.ipynb", "kept": "x (1).ipynb"}
    return json.loads(updates.update(json.dumps(request)))


def texts(notebook):
    return ["".join(cell["source"]) for cell in notebook["cells"]]


@pytest.mark.slow
def test_every_notebook_switches_language_without_a_kept_copy():
    for path in (path for path in lite.editions() if "/en/" in path):
        reply = update(on_site(path), path, "ru")
        assert reply == {"content": on_site(path.replace("/en/", "/ru/")), "keepsOriginal": False}, path


def test_a_switch_that_cannot_be_undone_keeps_the_original():
    path = "course/en/3.1-cap.ipynb"
    copy = on_site(path)
    copy["cells"][0]["source"] = "My title"
    reply = update(copy, path, "ru")
    assert reply["keepsOriginal"] and "My title" in texts(reply["content"])


@pytest.mark.parametrize("name", ["index", "3.1-cap"])
@pytest.mark.parametrize("note", ["", "\n\nMy note."])
def test_a_cell_that_the_site_rewrote_stays_only_if_the_reader_edited_it(name, note, monkeypatch):
    path = f"course/en/{name}.ipynb"
    current = texts(on_site(path))
    with monkeypatch.context() as earlier:
        earlier.setattr(outline, "exercise_label", lambda *_: "An earlier title")
        earlier.setenv("GITHUB_SERVER_URL", "https://github.com")
        earlier.setenv("GITHUB_REPOSITORY", "earlier/address")
        copy = on_site(path)
    copy["metadata"]["faultlab"]["edition"] = "earlier"
    (cell,) = [cell for cell in copy["cells"] if "".join(cell["source"]) not in current]
    cell["source"] += note
    kept = [text for text in texts(update(copy, path)["content"]) if text not in current]
    assert kept == ([cell["source"]] if note else [])


def test_links_that_an_earlier_release_stored_under_the_chapters_id_are_replaced():
    path = "course/en/3.1-cap.ipynb"
    copy = json.loads((ROOT / path).read_bytes())
    del copy["metadata"]["faultlab"]["edition"]
    (cell,) = [cell for cell in copy["cells"] if "installed-only" in cell["metadata"].get("tags", [])]
    cell["source"] = "[Open the exercise `3.1-cap`](../../exercises/en/3.1-cap/3.1-cap.ipynb)"
    assert texts(update(copy, path)["content"]) == texts(on_site(path))
