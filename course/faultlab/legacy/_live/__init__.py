"""Released code from `faultlab.live` that the course no longer uses."""
