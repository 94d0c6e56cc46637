"""Work comes from Moodle, Canvas or a person, and grades go back: `faultlab import` and `faultlab export`.

The way in, which `importing` leads:

1. `archives` lists the files that came, and unpacks within limits. `skipping` says which to ignore.
2. `layouts` reads from their names who sent each.
3. `notebooks` reads from the cells which assignment they answer. `canvas_names` undoes Canvas's renaming.
4. `people` finds the learner and the id, by `names` and a `roster`; `records` keeps what it has learnt.
   `membership` expands a team to its members and leaves out dropped students.
5. `placing` puts the work into `grading/submitted/`.

The way out is `exporting`, which merges ids with `case_variants`, and `feedback_zip` for Moodle's feedback files.
`text` reads bytes that do not name their encoding.
"""
