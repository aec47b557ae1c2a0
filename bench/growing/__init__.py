"""The scenes of bench/growth."""
