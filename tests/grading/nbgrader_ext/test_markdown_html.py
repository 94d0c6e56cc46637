"""The same Markdown can appear in many submissions, and each must get its own images and language."""

from autograder.nbgrader_ext.markdown_html import markdown_to_html
from faultlab.i18n import speaking

SOURCE = "![plan](attachment:plan.png)"


def test_the_same_text_shows_each_submissions_own_image():
    assert "Image not shown" in markdown_to_html({}, SOURCE)
    for data in ("AAAA", "BBBB"):
        cell = {"attachments": {"plan.png": {"image/png": data}}}
        assert f"base64,{data}" in markdown_to_html({"cell": cell}, SOURCE)


def test_the_same_text_gets_its_notes_in_each_submissions_language():
    assert "Image not shown" in markdown_to_html({}, SOURCE)
    with speaking("ru"):
        assert "Изображение" in markdown_to_html({}, SOURCE)
