"""The parts of new-cluster and seeded-clusters."""
