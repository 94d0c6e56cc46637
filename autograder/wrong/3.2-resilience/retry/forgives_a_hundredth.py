"""Allows for far more than the error of a float."""

CHECK = "retry.tenths"
REPLACE = [("self._tokens < 1", "self._tokens < 0.99")]
