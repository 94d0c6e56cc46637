"""The panels that show a learner's own code in an exercise: a failing test case, a demo, or a finished task."""
