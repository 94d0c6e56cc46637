"""Teams in a roster or a download."""
