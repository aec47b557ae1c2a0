"""Starts Debian's HAProxy."""
from pathlib import Path


def command(configuration: str | Path, system: Path | None = None) -> list[str]:
    """Runs HAProxy in the foreground. With `system`, takes it and its libraries from the Debian in that folder."""
    options = ["-db", "-f", str(configuration)]
    if system is None:
        return ["haproxy", *options]
    loader = next(system.glob("usr/lib/*-linux-gnu/ld-linux*.so.*"))
    return [str(loader), "--library-path", str(loader.parent), str(system / "usr/sbin/haproxy"), *options]
