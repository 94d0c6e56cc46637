"""The load balancers."""
