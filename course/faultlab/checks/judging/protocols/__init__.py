"""Running a learner's nodes, and reading their traces. `judging.runs` builds on this."""
