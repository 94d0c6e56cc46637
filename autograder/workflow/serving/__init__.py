"""The work behind `faultlab serve`: load a node class from the learner's notebook, and keep its cluster running."""
