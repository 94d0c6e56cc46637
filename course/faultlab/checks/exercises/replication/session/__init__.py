"""Read routing with session guarantees."""
