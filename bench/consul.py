"""The benchmarks' settings for a real Consul server, and a meter for what it sends."""
import asyncio
import contextlib
import multiprocessing
import pathlib
import socket

from rigs.consul import Consul, running_consul
from rigs.ports import free_port


def server(folder: pathlib.Path):
    """Yields a Consul with its data on the disk. It has no limit for connections from one address, because all its clients share one."""
    ports = {name: free_port() for name in ("http", "server", "serf_lan")}
    return running_consul(folder, {
        "server": True, "bootstrap": True, "data_dir": str(folder / "consul"), "ports": ports | {"dns": -1, "grpc": -1, "serf_wan": -1},
        "limits": {"http_max_conns_per_client": 0}, "connect": {"enabled": False}}, Consul(ports["http"]))


def _relay(listener: socket.socket, port: int, octets) -> None:
    async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, counts: bool) -> None:
        with contextlib.suppress(OSError), contextlib.closing(writer):
            while piece := await reader.read(1 << 18):
                octets.value += len(piece) * counts
                writer.write(piece)
                await writer.drain()

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        from_consul, to_consul = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(copy(reader, to_consul, False), copy(from_consul, writer, True))

    async def run() -> None:
        await (await asyncio.start_server(serve, sock=listener, backlog=4096)).serve_forever()

    asyncio.run(run())


@contextlib.contextmanager
def meter(consul: Consul):
    """Yields an address that leads to Consul, and a counter. Its `value` is the number of octets that Consul has sent that way, with HTTP's headers."""
    octets = multiprocessing.Value("q", 0, lock=False)
    with socket.create_server(("127.0.0.1", 0), backlog=4096) as listener:
        process = multiprocessing.Process(target=_relay, args=(listener, consul.port, octets), daemon=True)
        process.start()
        try:
            yield f"127.0.0.1:{listener.getsockname()[1]}", octets
        finally:
            process.kill()
            process.join()
