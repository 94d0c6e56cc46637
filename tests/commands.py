"""Run `faultlab` commands in the test's own process, which saves importing nbgrader for each one."""

from click.testing import CliRunner

from autograder.cli import main


def faultlab(*arguments, ok=True):
    # Without `color`, click strips escape codes that a real terminal would receive.
    result = CliRunner().invoke(main, ["--language", "en", *arguments], color=True)
    assert (result.exit_code == 0) is ok, result.output
    return result.output


def score_so_far(row):
    """Return the score in a row of `faultlab export` even if it isn't final, in which case `score` is empty."""
    return row["raw_score"] and str(round(float(row["raw_score"]) - float(row["late_submission_penalty"]), 6))
