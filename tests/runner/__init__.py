"""pytest plugins that schedule the suite by recorded durations and report its progress."""
