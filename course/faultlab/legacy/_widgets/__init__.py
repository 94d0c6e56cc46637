"""Released code from `faultlab.widgets` that the course no longer uses."""
