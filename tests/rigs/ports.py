"""Reserves and probes TCP ports."""
import contextlib
import socket

_held: list[socket.socket] = []


def free_port(port: int = 0) -> int:
    """Reserves a port until this process ends, like tests/MailProxy.Testing/HeldPort.cs. For 0, the system chooses.

    A socket binds the port but does not listen. A server can still listen there if it sets SO_REUSEADDR."""
    holder = socket.socket()
    holder.bind(("", port))
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    _held.append(holder)
    return int(holder.getsockname()[1])


def listens(port: int, address: str = "127.0.0.1") -> bool:
    with contextlib.suppress(OSError), socket.create_connection((address, port), 5):
        return True
    return False
