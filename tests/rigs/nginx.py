"""Starts Debian's nginx."""
from pathlib import Path


def command(configuration: Path) -> list[str]:
    """Runs nginx in the foreground, with this file as its whole configuration."""
    return ["/usr/sbin/nginx", "-c", str(configuration), "-g", "daemon off;"]
