"""The file that nbgrader loads. `activation` decides whether it applies, and `settings` has the values."""

from autograder.nbgrader_ext import activation

get_config().merge(activation.contribute())  # noqa: F821 (traitlets provides it)
