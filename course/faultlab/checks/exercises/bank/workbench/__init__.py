"""The bank's plans in the design workbench."""
