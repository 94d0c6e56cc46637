"""Object and function tasks, checked against an executable specification."""
