"""The grader and the `faultlab` command. docs/architecture.md says what each folder is for."""

import faultlab  # noqa: F401 (its finder also resolves this package's old module names)
