"""`faultlab export`.

`exporting` writes the grades, after merging IDs with `case_variants`. For Moodle, `worksheet_export` fills in the
worksheet and `feedback_zip` packs the feedback.
"""
