"""The disaster recovery plan."""
