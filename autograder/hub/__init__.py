"""A class on JupyterHub. `faultlab setup-hub` prepares the server, and `jupyterhub_config.py` calls `configure`."""

from autograder.hub.config import configure

__all__ = ["configure"]
