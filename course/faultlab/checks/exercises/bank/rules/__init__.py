"""The rules for the bank's plans. Most are about the ordinary month (`models/bank/month.py`)."""
