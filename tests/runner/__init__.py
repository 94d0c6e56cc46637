"""pytest plugins that split the suite into tiers, schedule it by recorded durations, and report its progress."""
