"""Swarm testing for protocols: long random schedules, in which each run mixes its own subset of the faults.

    lines       a schedule's lines, such as `crash("A")`, and their parser
    workload    generates schedules
    cluster     runs a schedule's faults and waits
    simulation  the base class of a task's monitors, which see every event
    limits      finds how long a run must be to exceed a limit in the learner's code
    shrinking   minimizes a failing schedule
    checks      makes a simulation a batch, and decides which checks a failure costs

docs/contributing/exercises.md explains how to use them.
"""
