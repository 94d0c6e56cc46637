"""Oral exams: a page of questions about each student's own submission, and a page of answers for the examiner.

`preparation.py` turns each graded submission into a job, which runs in a judge process like a grading job does
(`job.py`). A sheet opens with one of the student's choices, in their plan (`assumptions.py`) or their code
(`choices.py`), followed by a planted bug (`bugs.py`) and a prediction (`predictions.py`). The answers come from running
the submission in the sandbox (`session.py`), or from simulating its plan. `pages.py` prints the result.
"""
