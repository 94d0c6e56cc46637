"""Fault-tolerant MapReduce."""
