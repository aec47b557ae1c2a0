"""Runs a real Consul, and calls its HTTP API. CONSUL_BINARY names the program, if it is not in PATH or TestResults."""
import base64
import contextlib
import json
import os
import shutil
import ssl
import urllib.error
import urllib.request
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from . import processes
from .paths import RESULTS
from .waiting import wait_for

TOKEN = "token-of-the-test"  # A Consul without ACLs ignores it.
ACLS = {"acl": {"enabled": True, "default_policy": "deny", "tokens": {"master": TOKEN, "agent": TOKEN}}}
_OPERATIONS_PER_TRANSACTION = 64


@dataclass(frozen=True)
class Consul:
    port: int = 8500
    address: str = "127.0.0.1"
    tls: ssl.SSLContext | None = None
    process: int | None = None

    def request(self, path: str, body: str | None = None) -> str:
        """Sends GET, or PUT if there is a body. A refusal raises HTTPError."""
        url = f"{'https' if self.tls else 'http'}://{self.address}:{self.port}/v1/{path}"
        request = urllib.request.Request(url, headers={"X-Consul-Token": TOKEN})
        if body is not None:
            request.method = "PUT"
            request.data = body.encode()
        web = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.tls))
        with web.open(request, timeout=120) as answer:
            return str(answer.read(), "utf-8")

    def ask(self, path: str, body: object = None) -> Any:
        """The same in JSON. Returns an empty list for what does not exist."""
        try:
            return json.loads(self.request(path, None if body is None else json.dumps(body)) or "null")
        except urllib.error.HTTPError as refusal:
            if refusal.code == 404:
                return []
            raise

    def put(self, values: Mapping[str, str]) -> None:
        operations = [{"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value.encode()).decode()}}
                      for key, value in values.items()]
        for first in range(0, len(operations), _OPERATIONS_PER_TRANSACTION):
            self.ask("txn", operations[first:first + _OPERATIONS_PER_TRANSACTION])

    def make_token(self, policy: str, rules: str) -> str:
        self.ask("acl/policy", {"Name": policy, "Rules": rules})
        return str(self.ask("acl/token", {"Policies": [{"Name": policy}]})["SecretID"])

    def wait_for_service(self, name: str, count: int = 1) -> None:
        wait_for(f"{count} healthy {name} in Consul", lambda: len(self.ask(f"health/service/{name}?passing")) >= count)

    def writes(self) -> int:
        """The number of entries in Raft's log. Each is one agreement of the servers, and one write to their disks."""
        return int(self.ask("agent/self")["Stats"]["raft"]["last_log_index"])


# At the default port, so only for scripts that have a network of their own.
LOCAL_AGENT = Consul()


def binary() -> str:
    found = os.environ.get("CONSUL_BINARY") or shutil.which("consul") or shutil.which(str(RESULTS / "consul/bin/consul"))
    if not found:
        raise SystemExit("consul is not installed: run tests/install")
    return found


@contextlib.contextmanager
def running_consul(folder: Path, settings: Mapping[str, object] | None = None, api: Consul = LOCAL_AGENT) -> Iterator[Consul]:
    """Yields once Consul has a leader. `api` is where the settings make it listen. Without data_dir, it runs with -dev."""
    settings = {"bind_addr": "127.0.0.1", "log_level": "error", "disable_update_check": True, **(settings or {})}
    file, log = folder / "consul.json", folder / "consul.log"
    file.write_text(json.dumps(settings))
    mode = [] if "data_dir" in settings else ["-dev"]
    process = processes.start([binary(), "agent", *mode, "-config-file", file], log)
    try:
        processes.wait_for_port(api.port, process, log, api.address)
        api.wait_for_service("consul")
        yield replace(api, process=process.pid)
    finally:
        processes.kill(process)
