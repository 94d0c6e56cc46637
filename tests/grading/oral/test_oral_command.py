"""`faultlab oral` on a small class of exercise 3.3. Its tasks are functions, so the tests can rerun each answer."""

import html
import re
import shutil

import nbformat
import pytest

from faultlab.authoring.build import ROOT, build_instructors_version
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.commands import faultlab

pytestmark = [pytest.mark.sandbox, pytest.mark.slow]

NAME = "3.3-backup"
MARKUP = "</pre><script>alert(1)</script>"
SLIP = ('+ policy["backup_duration"]', '+ policy["backup_duration"] + 1000')


def submit(root, student, change):
    """`change` gets each answer cell's ID, reference solution, and starter."""
    notebook = nbformat.read(root / f"build/source/en/{NAME}/{NAME}.ipynb", 4)
    starters = {cell.id: cell.source for cell in nbformat.read(root / f"exercises/en/{NAME}/{NAME}.ipynb", 4).cells}
    for cell in notebook.cells:
        if cell.cell_type == "code" and cell.metadata.get("nbgrader", {}).get("solution"):
            cell.source = change(cell.metadata.nbgrader.grade_id, cell.source, starters[cell.id])
    path = root / f"grading/submitted/{student}/{NAME}/{NAME}.ipynb"
    path.parent.mkdir(parents=True)
    nbformat.write(notebook, path)


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    root = tmp_path_factory.mktemp("course")
    for language in ("en", "ru"):
        shutil.copytree(ROOT / "exercises" / language / NAME, root / "exercises" / language / NAME)
    build_instructors_version(ROOT / "solutions" / f"{NAME}.md", root)

    def troublesome(task, solution, _starter):
        if task == "restore":
            return "def plan_restore(:"
        escape = f"\ntry:\n    open({str(root / 'escaped')!r}, 'w')\nexcept OSError:\n    pass"
        return "\n".join(f"{line}; {MARKUP!r}" if "policy[" in line else line for line in solution.split("\n")) + escape

    submit(root, "ann", lambda _task, solution, _starter: solution)
    submit(root, "bob", lambda _task, solution, _starter: solution)
    submit(root, "cy", lambda task, solution, starter: solution.replace(*SLIP) if task == "objectives" else starter)
    submit(root, "dee", lambda _task, _solution, starter: starter)
    submit(root, "eve", troublesome)
    (root / "class.csv").write_text("id,name\nann,Ann Lee\nbob,Bo\ncy,Cy\ndee,Dee\neve,=Eve <b>\nfay,Fay\n")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("FAULTLAB_ROOT", str(root))
        faultlab("import", "--roster", str(root / "class.csv"))
        faultlab("grade", NAME)
        (root / f"grading/oral/{NAME}").mkdir(parents=True)
        (root / f"grading/oral/{NAME}/seed.txt").write_text("fixed\n")
        (root / "output.txt").write_text(faultlab("oral", NAME, "--jobs", "1"))
        yield root


def source(root, path):
    return (root / f"grading/oral/{NAME}/{path}.html").read_text(encoding="utf-8")


def sections(root, path):
    """The text of each question on a page."""
    found = re.findall(r"<section>(.*?)</section>", source(root, path), re.DOTALL)
    return [html.unescape(re.sub(r"<.*?>", "", text.replace("</span>", "\n"))) for text in found]


def code_of(root, student):
    notebook = nbformat.read(root / f"grading/submitted/{student}/{NAME}/{NAME}.ipynb", 4)
    cells = [cell for cell in notebook.cells if cell.cell_type == "code"]
    return "\n".join(cell.source for cell in cells if cell.metadata.get("nbgrader", {}).get("solution"))


def test_a_complete_submission_gets_a_choice_a_bug_and_a_prediction(root):
    headings = [re.search(r"\d\. (.*?) ·", text)[1] for text in sections(root, "questions/ann")]
    assert headings == ["Explain your choice", "Find the bug", "Predict"]
    assert re.search(
        "notebook closed.*Explain.*Find the bug.*can read the notebook", source(root, "questions/ann"), re.S
    )


@pytest.mark.parametrize("student", ["ann", "bob", "cy"])
def test_each_answer_is_what_the_students_own_code_returns(root, student):
    names = {}
    exec(code_of(root, student), names)
    pairs = zip(sections(root, f"questions/{student}"), sections(root, f"answers/{student}"), strict=True)
    predictions = [(question, answer) for question, answer in pairs if "Predict" in question]
    assert predictions
    for question, answer in predictions:
        result = eval(re.search(r"^ *(plan_restore|worst_case)\(.*", question, re.S | re.M)[0].strip(), names)
        assert f"Answer: returned {result!r}" in answer
        assert "returned" not in question


def test_the_examiner_is_told_when_that_result_is_wrong(root):
    assert "breaks the contract" in source(root, "answers/cy")
    assert "already fails these checks: Rules 1 and 2" in source(root, "answers/cy")
    assert "breaks the contract" not in source(root, "answers/ann") + source(root, "questions/cy")


@pytest.mark.parametrize("student", ["ann", "bob"])
def test_the_bug_is_on_the_stated_line_and_breaks_the_stated_rule(root, student):
    question, answer = sections(root, f"questions/{student}")[1], sections(root, f"answers/{student}")[1]
    number, original, changed = re.search(r"line (\d+)\..*?- (.*?)\n\+ (.*?)\n", answer, re.DOTALL).groups()
    assert re.search(rf"\b{number} +{re.escape(changed)}\n", question)
    assert original not in question
    names = {}
    exec(code_of(root, student).replace(original, changed), names)
    checks = [judging.find(name) for topic in ("restore", "objectives") for name in judging.names(topic)]
    (check,) = (check for check in checks if f"“{check.title}”" in answer)
    assert check.title not in question and "expected" not in question and "# Step" not in question
    function = "plan_restore" if check.name.startswith("restore") else "worst_case"
    assert not judging.judge(check, Subject(LocalChannel(names)), [named(function)], hidden=True, shorten=False)


def test_identical_submissions_get_different_questions(root):
    assert not set(sections(root, "questions/ann")) & set(sections(root, "questions/bob"))


def test_the_students_pages_have_no_answers_and_no_seed(root):
    assert "Answer" in source(root, "answers")
    assert not re.search("Answer|fixed|→", source(root, "questions"))
    assert source(root, "questions").count("<article>") == 5


def test_unanswered_and_broken_tasks_are_skipped_with_a_note(root):
    assert sections(root, "questions/dee") == []
    assert "Task 1. Plan a restore: skipped, because it isn&#39;t answered." in source(root, "answers/dee")
    assert "Task 1. Plan a restore: skipped, because it passes none of its checks." in source(root, "answers/eve")
    assert len(sections(root, "questions/eve")) == 3
    assert "Skipped (not submitted): fay." in (root / "output.txt").read_text()


def test_submitted_code_stays_in_the_sandbox_and_stays_text(root):
    assert not (root / "escaped").exists()
    assert MARKUP in sections(root, "questions/eve")[1]
    assert not re.search("<script|Eve <b>", source(root, "questions") + source(root, "answers"))


def test_a_seed_reproduces_its_questions_and_a_rerun_keeps_the_entered_scores(root):
    scores, before = root / f"grading/oral/{NAME}/scores.csv", source(root, "answers/bob")
    assert "eve,'=Eve <b>,," in scores.read_text(encoding="utf-8-sig")
    scores.write_bytes(scores.read_bytes().replace(b"Ann Lee,,", b"Ann Lee,3,").replace(b"bob,Bo,,\r\n", b""))
    assert "scores.csv: bob." in faultlab("oral", NAME, "--student", "BOB", "--seed", "retake")
    assert scores.read_bytes().endswith(b"bob,Bo,,\r\n")
    assert source(root, "answers/bob").replace(" <code>--seed retake</code>", "") != before
    faultlab("oral", NAME, "--student", "bob")
    assert source(root, "answers/bob") == before

    table = (root / "output.txt").read_text().rpartition("\n\n")[2]
    (root / "course.toml").write_text(f'use = ["{NAME}"]\n' + table.replace("points = 3", "points = 10"))
    assert "are out of 3" in faultlab("score", f"oral-{NAME}", "--from", str(scores), ok=False)
    (root / "course.toml").write_text(f'use = ["{NAME}"]\n' + table)
    assert "Saved: 1." in faultlab("score", f"oral-{NAME}", "--from", str(scores))
    faultlab("export", "--total", str(root / "total.csv"))
    assert re.search(r"^ann,.*,3\.0$", (root / "total.csv").read_text(encoding="utf-8-sig"), re.MULTILINE)


def test_knowing_the_seed_option_is_not_enough_to_generate_the_answers(root):
    secret, pages = root / f"grading/oral/{NAME}/seed.txt", []
    for value in ("a student's own copy of the course", "fixed"):
        secret.write_text(value)
        faultlab("oral", NAME, "--student", "cy", "--seed", "retake")
        pages.append(sections(root, "answers/cy"))
    assert pages[0] != pages[1]


def test_without_a_sandbox_nothing_runs_even_if_grading_may(root, no_sandbox):
    config = root / "nbgrader_config.py"
    config.write_text("c.JudgeExecute.unsafe_no_sandbox = True\n")
    try:
        assert "this computer has no sandbox" in faultlab("oral", NAME, ok=False)
    finally:
        config.unlink()


def test_a_mistyped_student_is_reported(root):
    assert "Found no graded submission from anne." in faultlab("oral", NAME, "--student", "anne", ok=False)
