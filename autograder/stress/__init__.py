"""Stress tests, which repeat a task's hidden cases with fresh seeds and never affect a grade.

    search      runs a few rounds for one task, in a child process
    campaign    keeps every core searching until the time is up

`faultlab/checks/judging/stress.py` defines a round.
"""
