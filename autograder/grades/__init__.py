"""Grades: reading the gradebook, each submission's status, and the final grade."""

from faultlab._compat import retired_names

# Earlier releases had a module of this name.
__getattr__ = retired_names(__name__)
