"""The design workbench: one panel for every task whose answer is a plan."""
