"""Released names of the checks that current code no longer uses."""
