"""Pushes each setting of a plan to the extremes that still earn full marks, and records them for review.

    python -m autograder.calibration._ranges [--only TASK]

This rewrites `ranges.md` in each plan task's folder of known answers. Starting from the reference solution, a row
gives the values of one setting that keep full marks. A setting has no row if every change to it loses points.

Two columns are yours, and survive a rewrite. To push a pair of settings, add a row that names the second one under
"Also varied", and leave "Full marks" empty. Under "Review", say why a range that looks too wide is acceptable.
"""
