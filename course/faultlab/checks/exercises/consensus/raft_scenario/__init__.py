"""Predictions about a failing Raft cluster."""
