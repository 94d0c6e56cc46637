"""For each module of `autograder` that calls `retired_names`, the modules that now have its old names."""

FORWARDED = {
    "autograder.cli": ["autograder.legacy.cli", "autograder.cli.learner", "autograder.cli.instructor"],
    "autograder.grades": [
        "autograder.grades.status",
        "autograder.nbgrader_ext.export",
        "autograder.nbgrader_ext.recording",
    ],
    "autograder.judge": ["autograder.judge.runner"],
    "autograder.nbgrader_ext.pipeline": ["autograder.legacy.wrappers"],
    "autograder.nbgrader_ext.recording": ["autograder.legacy.wrappers"],
    "autograder.sandbox": ["autograder.legacy._notebook_run"],
    "autograder.sandbox.cells": ["autograder.legacy._notebook_run"],
}
