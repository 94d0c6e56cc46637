"""Dollar amounts stay text in every renderer."""

import json
import random
import re

import pytest
from nbconvert.filters.markdown_mistune import markdown2html_mistune

from autograder.nbgrader_ext import markdown_html
from faultlab.authoring import dollars
from faultlab.authoring.build import ROOT

PRICES = r"From \$1,000 an hour to \$100,000."


def test_each_sign_gets_its_own_element_and_other_renderers_show_no_markup():
    isolated = dollars.isolate(PRICES)
    assert (
        markdown2html_mistune(isolated).strip() == "<p>From <span>$</span>1,000 an hour to <span>$</span>100,000.</p>"
    )
    assert markdown_html.render(isolated).strip() == "<p>From $1,000 an hour to $100,000.</p>"


@pytest.mark.parametrize("text", [r"`echo \$HOME`", "```sh\necho \\$HOME\n```", r"$x = \$5$", r"$$\$5$$", r"\\$x$"])
def test_code_and_formulas_are_left_alone(text):
    assert dollars.isolate(f"{text} costs \\$5") == f"{text} costs <span>\\$</span>5"


def test_isolating_changes_nothing_else_and_is_idempotent():
    generator = random.Random(1)
    for _ in range(2000):
        text = "".join(generator.choices(["$", "\\", "\\$", "`", "```", "\n", " ", "5"], k=12))
        isolated = dollars.isolate(text)
        assert (dollars.restore(isolated), dollars.isolate(isolated)) == (text, isolated)


def test_no_released_text_has_a_dollar_sign_that_mathjax_could_pair():
    for path in [*ROOT.glob("course/??/*.ipynb"), *ROOT.glob("exercises/??/*/*.ipynb")]:
        for cell in json.loads(path.read_text("utf-8"))["cells"]:
            prose = re.sub(r"(`+).*?\1", "", "".join(cell["source"]), flags=re.DOTALL)
            assert cell["cell_type"] == "code" or "$" not in prose.replace(dollars.ISOLATED, ""), (path, prose)
