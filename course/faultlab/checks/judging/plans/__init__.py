"""What the checks of plans share, on top of `judging.schema` and `judging.scoring`."""
