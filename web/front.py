"""The front page: the course's index, with a live panel on top and its table of chapters turned into a course map."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, repeat

from bs4 import BeautifulSoup, Tag

from faultlab.authoring import thumbnails
from faultlab.authoring.build import LANGUAGES
from web import outline
from web.chapters import Cell, Chapter
from web.layout import render

# A protocol that no chapter asks about, so it doesn't spoil a prediction.
DEMO = """\
import faultlab
from faultlab.widgets import raft_panel

faultlab.use_language("{language}")

raft_panel(preset="old_term", reveal=True)
"""
DRILL = "from faultlab.widgets import oncall_drill\n\noncall_drill()\n"


def with_demo(index: Chapter) -> Chapter:
    """Return the index with two more cells, for the demo panel and the drill."""
    sources = [DEMO.format(language=index.language), DRILL]
    cells = [Cell("code", source, {"jupyter": {"source_hidden": True}}) for source in sources]
    return Chapter(index.name, index.language, [*index.cells, *cells])


def page(language: str, body: str, predictions: Mapping[str, Sequence[str]], **values: object) -> str:
    """Render the front page from the index's HTML. `predictions` has each chapter's prediction IDs."""
    soup = BeautifulSoup(body, "html.parser")
    opening = soup.select("section")[0]
    title = opening.select("h1")[0].extract()
    introduction = [paragraph.extract() for paragraph in reversed(opening.select("h2")[0].find_previous_siblings("p"))]
    heading = opening.select("h2")[0].extract()
    table = opening.select("table")[0].extract()
    return render(
        "front.html.j2",
        name="index",
        language=language,
        body=str(title),
        start=outline.TOUR,
        first_chapter=outline.FIRST_CHAPTER,
        heading=str(heading),
        chapters=list(chapter_rows(table, language, predictions)),
        notes=str(opening.extract()),
        introduction="".join(map(str, introduction)),
        later_sections=str(soup),
        **values,
    )


def chapter_rows(table: Tag, language: str, predictions: Mapping[str, Sequence[str]]) -> Iterator[dict[str, object]]:
    """Yield each chapter in the index's table, with the keys that track its progress (see progress.js)."""
    for row in table.select("tbody tr"):
        title, question, reading_time, exercise_time = (cell.get_text() for cell in row.select("td"))
        name = str(row.select("a")[0]["href"]).removesuffix(".html")
        exercises = outline.exercises(name)
        times = chain(exercise_time.split(" + "), repeat(""))  # some exercises have no estimate
        yield {
            "name": name,
            "has_thumbnail": name in thumbnails.PICTURES,
            "title": title,
            "question": question,
            "time": reading_time,
            "exercises": [
                {
                    "label": outline.exercise_label(exercise, language),
                    "address": outline.exercise_address(exercise, language),
                    "time": time,
                }
                for exercise, time in zip(exercises, times, strict=False)
            ],
            "predictions": [f"prediction/{name}/{prediction}" for prediction in predictions.get(name, ())],
            "scored": [scoring(exercise, language) for exercise in exercises if exercise != outline.NEEDS_POSTGRES],
        }


def scoring(exercise: str, language: str) -> dict[str, object]:
    """Return what `page/scores.js` needs to compute an exercise's score."""
    cells = outline.graded_cells(exercise)
    return {
        "name": exercise,
        "title": outline.exercise_title(exercise, language),
        "paths": [outline.exercise_path(exercise, code) for code in LANGUAGES],
        "points": sum(cell["points"] for cell in cells),
        "checks": [cell for cell in cells if cell["name"]],
        "written": [cell for cell in cells if not cell["name"]],
    }
