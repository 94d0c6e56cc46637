"""`faultlab export`.

`exporting` writes the grades. For an LMS's gradebook, it merges IDs with `case_variants` and gets its table from
`lms_tables`. For Moodle, `worksheet_export` fills in the worksheet and `feedback_zip` packs the feedback.
"""
