"""Runs a proxy and its stores as processes, with TLS between them. `mailproxy dev` provides the Consul agent and the certificates."""
import contextlib
import json
import pathlib
import types

import loopback
from rigs.ports import free_port
from rigs.processes import running
from rigs.program import PROGRAM

DEV_CONSUL, DEV_IMAP = 7500, 143


def listeners(protocols, tls: str):
    return [{"Protocol": protocol, "Address": "127.0.0.1", "Port": free_port(), "Tls": tls} for protocol in protocols]


@contextlib.contextmanager
def agent(folder: pathlib.Path):
    """Starts `mailproxy dev`, and yields the address of its Consul agent. It writes its certificates to dev/tls in the folder."""
    base = loopback.dev_base()
    dev = ["dotnet", str(PROGRAM), "dev", "--one-process", "--stores", "1", "--port-base", str(base), "--data", str(folder / "dev")]
    with running(dev, base + DEV_IMAP):
        yield f"127.0.0.1:{base + DEV_CONSUL}"


@contextlib.contextmanager
def cluster(folder: pathlib.Path, homes: dict[str, str], store_settings: dict, **proxy_sections):
    """Starts the cluster. Yields the proxy's ports by protocol, the stores' process IDs by name, and the proxy's process ID.

    `homes` maps each user to a store. Every password is "secret"."""
    tls = folder / "dev/tls"
    (folder / "users.json").write_text(json.dumps({
        "domains": ["example.org"], "users": [{"name": user, "password": "{PLAIN}secret", "home": home} for user, home in homes.items()]}))
    with contextlib.ExitStack() as stack:
        common = {"Consul": {"Address": stack.enter_context(agent(folder))}, "Log": {"Level": "error"}}

        def start(kind: str, name: str, config: dict) -> int:
            path = folder / f"{name}.json"
            path.write_text(json.dumps(common | {"Node": {"Name": name, "HostName": "localhost", "Address": "127.0.0.1"}} | config))
            return stack.enter_context(running(["dotnet", str(PROGRAM), kind, "--config", str(path)], config["Listeners"][-1]["Port"]))

        processes = {name: start("store", name, {
            "Store": {"Data": str(folder / name)} | store_settings,
            "Listeners": listeners(("imap", "pop3", "lmtp"), "implicit"),
            "Tls": {"Certificate": f"{tls}/localhost.pem", "Key": f"{tls}/localhost.key", "ClientAuthorities": f"{tls}/ca.pem", "RequireClientCertificate": True},
            "Access": {"TrustedClients": ["proxy-1"]},
        }) for name in sorted(set(homes.values()))}
        front = listeners(("imap", "pop3", "submission", "mx"), "none")
        proxy = start("proxy", "load-proxy", {
            "Listeners": front,
            "Authentication": {"ClearText": "loopback"},
            "Directory": {"Provider": "file", "File": {"Path": str(folder / "users.json")}},
            "Stores": {"Login": "external", "Tls": {"Authorities": f"{tls}/ca.pem", "ClientCertificate": f"{tls}/proxy-1.pem", "ClientKey": f"{tls}/proxy-1.key"}},
            "Limits": {"ConnectionsPerAddress": 20_000},
            "Drain": {"Grace": "00:00:00"},
        } | proxy_sections)
        yield types.SimpleNamespace(ports={listener["Protocol"]: listener["Port"] for listener in front}, stores=processes, proxy=proxy)
