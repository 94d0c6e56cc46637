"""The only parts of the checks that run next to the learner's code. This folder is copied into the sandbox."""
