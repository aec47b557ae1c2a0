"""The parts of tests/chaos/unforeseen-faults."""
