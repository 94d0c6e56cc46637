"""Who the students are: rosters, names, and IDs."""
