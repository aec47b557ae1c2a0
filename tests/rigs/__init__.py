"""Starts real servers for the tests and the benchmarks. Each server and each job has one module.

A test's server starts from the configuration that Debian ships, unless the manual tells the reader to replace it.
The rig changes only paths, addresses and users. A test names each further setting at its call, as an option or as lines.
A benchmark gives its whole configuration to the same module.
"""
