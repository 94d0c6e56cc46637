"""The file that nbgrader loads. `activation` decides whether it applies, and `settings` has the values.

A copy is installed in the environment's `etc/jupyter/faultlab_nbgrader`, where `startup` makes nbgrader look. An older
environment's file loads it from this path instead, so it must not move.

nbgrader only logs an error in this file, and would go on to run submissions outside the sandbox. The handler below
turns autograding off. It uses none of our code, since that's what failed, so it affects the environment's other
courses too, and it isn't translated.
"""

try:
    from autograder.nbgrader_ext import activation

    get_config().merge(activation.contribute())  # noqa: F821 (traitlets provides it)
except Exception as error:
    from nbgrader.converters import Autograde, NbGraderException

    message = (
        f"Nothing was graded because Faultlab's sandbox couldn't be set up ({type(error).__name__}: {error}). "
        "Reinstall Faultlab, and restart JupyterLab if it's running."
    )

    def refuse(self: Autograde) -> None:
        self.log.error("%s", message)
        raise NbGraderException(message)

    Autograde.start = refuse
    raise
