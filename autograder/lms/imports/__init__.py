"""`faultlab import`, and reading scores from a table.

`importing` runs an import in six stages. `planning` drives those that only read, and `applying` does the last.

1. `archives` lists the files and extracts archives within limits. `skipping` decides which files to ignore.
2. `layouts` groups the files by sender, based on their names.
3. `notebooks` identifies each notebook's assignment from its cells. `canvas_names` undoes Canvas's renaming.
4. `students.people` matches each sender to a student ID, and `teams.membership` expands a team to its members.
5. `timing` reads the times, and `review` and `teams.team_review` hold any work that the files leave in doubt.
6. `placing` moves the work into `grading/submitted/`, and `time_changes` saves the times and extensions.
"""
