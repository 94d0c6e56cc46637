"""Released code from `faultlab.models` that the course no longer uses."""
