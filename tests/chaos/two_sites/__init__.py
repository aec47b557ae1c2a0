"""The parts of tests/chaos/two-sites. docs/develop/two-sites.md says what is played and checked."""
