"""`faultlab import` and `faultlab export`: submissions from Moodle, Canvas, or a folder, and grades back to the LMS.

`importing` runs an import in six stages. `_planning` drives those that only read, and `_applying` does the last.

1. `archives` lists the files and extracts archives within limits. `skipping` decides which files to ignore.
2. `layouts` groups the files by sender, based on their names.
3. `notebooks` identifies each notebook's assignment from its cells. `canvas_names` undoes Canvas's renaming.
4. `people` matches each sender to a student ID, using `names` and a `roster`, and `records` saves the matches.
   `membership` expands a team to its members and leaves out dropped students.
   `_admission` limits what a roster may change, and `_anonymous` supplies stand-ins for unnamed students.
5. `_timing` reads the times, and `_review` and `_team_review` hold any work that the files leave in doubt.
6. `placing` moves the work into `grading/submitted/`, and `_time_changes` saves the times and extensions.

`exporting` writes the grades, after merging IDs with `case_variants`. For Moodle, `_worksheet_export` fills in the
worksheet and `feedback_zip` packs the feedback. `text` detects the encoding of tables and file names.
"""
