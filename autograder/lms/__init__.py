"""`faultlab import` and `faultlab export`: submissions from Moodle, Canvas, or a folder, and grades back to the LMS.

`imports` and `exports` have the two commands. Both rely on `students` and `teams`, and on the files here: `records`
saves who is who, `tables` and `worksheet` read tables, and `text` detects the encoding of tables and file names.
"""
