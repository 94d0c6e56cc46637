"""The grader and the `faultlab` command. docs/architecture.md says what each folder is for."""
