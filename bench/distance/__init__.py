"""The parts of bench/round-trips."""
