"""Runs a real Consul server, and counts what it writes and what it sends."""
import asyncio
import base64
import contextlib
import json
import multiprocessing
import pathlib
import shutil
import socket
import time
import urllib.request

import loopback
import stores

PROGRAM = shutil.which("consul") or shutil.which("consul", path=loopback.ROOT / "TestResults/consul/bin")
MOST_OPERATIONS = 64  # in one transaction


class Consul:
    def __init__(self, port: int, process: int):
        self.port, self.process = port, process

    def ask(self, path: str, body: object = None) -> object:
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/v1/{path}", method="GET" if body is None else "PUT",
                                         data=None if body is None else json.dumps(body).encode())
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
                return json.loads(answer.read() or "null")
        except urllib.error.HTTPError as refusal:
            if refusal.code == 404:
                return []
            raise

    def put(self, values: dict[str, str]) -> None:
        operations = [{"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value.encode()).decode()}} for key, value in values.items()]
        for first in range(0, len(operations), MOST_OPERATIONS):
            self.ask("txn", operations[first:first + MOST_OPERATIONS])

    def writes(self) -> int:
        """The number of entries in Raft's log. Each is one agreement of the servers, and one write to their disks."""
        return int(self.ask("agent/self")["Stats"]["raft"]["last_log_index"])


@contextlib.contextmanager
def server(folder: pathlib.Path):
    """Yields a Consul with its data on the disk. It has no limit for connections from one address, because all its clients share one."""
    if PROGRAM is None:
        raise SystemExit("consul is not installed: run tests/install")
    ports = {name: loopback.free_port() for name in ("http", "server", "serf_lan")}
    (folder / "consul.json").write_text(json.dumps({
        "server": True, "bootstrap": True, "data_dir": str(folder / "consul"), "bind_addr": "127.0.0.1", "log_level": "error", "disable_update_check": True,
        "ports": ports | {"dns": -1, "grpc": -1, "serf_wan": -1}, "limits": {"http_max_conns_per_client": 0}, "connect": {"enabled": False}}))
    with stores.running([PROGRAM, "agent", "-config-file", str(folder / "consul.json")], ports["http"]) as process:
        consul, deadline = Consul(ports["http"], process), time.monotonic() + 60
        while not (consul.ask("status/leader") and consul.ask("health/service/consul?passing")):
            if time.monotonic() > deadline:
                raise SystemExit("Consul has elected no leader")
            time.sleep(0.2)
        yield consul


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
