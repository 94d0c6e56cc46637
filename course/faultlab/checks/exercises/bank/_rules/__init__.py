"""The rules that revision 3 of `bank_plans` adds. Most are about the ordinary month (`models/bank/_month.py`)."""
