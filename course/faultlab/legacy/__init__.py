"""Code that exists only to keep earlier releases working. If you're new to the project, skip this folder.

`modules` and `_attributes` list the old names, and `_lookup` and `moved` resolve them. The rest is code that the course
no longer uses. Nothing here loads until a program uses an old name or opens old data. See docs/compatibility.md.
"""
