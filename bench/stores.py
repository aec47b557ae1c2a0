"""Runs mail stores as processes: the reference store and Debian's Dovecot. Both accept any user name, and every password is "secret"."""
import base64
import contextlib
import json
import os
import pathlib
import pwd
import shutil
import socket
import types

import loopback
import rigs.dovecot
from rigs.ports import free_port
from rigs.processes import running, tree
from rigs.program import PROGRAM


def cpu_of_tree(process: int) -> float:
    """Returns the CPU time of a process and its descendants, in seconds. This includes children that have exited and were reaped."""
    ticks = 0
    for number in tree(process):
        with contextlib.suppress(OSError):
            ticks += sum(map(int, pathlib.Path(f"/proc/{number}/stat").read_text().rpartition(")")[2].split()[11:15]))
    return ticks / loopback.TICKS


def memory_of_tree(process: int) -> int:
    """Returns the resident memory of a process and its descendants, in octets. Shared memory counts only once (PSS)."""
    total = 0
    for number in tree(process):
        with contextlib.suppress(OSError):
            total += sum(int(line.split()[1]) for line in pathlib.Path(f"/proc/{number}/smaps_rollup").read_text().splitlines() if line.startswith("Pss:"))
    return total * 1024


def configure(folder: pathlib.Path, settings: dict | None = None, **sections):
    """Writes the configuration of a reference store. Returns the store's ports, and the --config arguments to start it with."""
    ports = {protocol: free_port() for protocol in ("lmtp", "imap", "pop3")}
    folder.mkdir(exist_ok=True)
    (folder / "master").write_text("secret\n")
    (folder / "store.json").write_text(json.dumps({
        "Node": {"Name": "store-1", "HostName": "localhost", "Address": "127.0.0.1"},
        "Store": {"Data": str(folder / "mail")} | (settings or {}),
        "Listeners": [{"Protocol": protocol, "Address": "127.0.0.1", "Port": port, "Tls": "none"} for protocol, port in ports.items()],
        "Access": {"AllowClearText": True, "MasterUser": "proxy", "MasterPasswordFile": "master"},
        "Consul": {"Address": f"127.0.0.1:{free_port()}"},
        "Log": {"Level": "error"},
    } | sections))
    return ports, ["--config", str(folder / "store.json")]


@contextlib.contextmanager
def reference(folder: pathlib.Path, settings: dict | None = None, program: pathlib.Path = PROGRAM, **sections):
    ports, config = configure(folder, settings, **sections)
    with running(["dotnet", str(program), "store", *config], ports["pop3"]) as process:
        yield types.SimpleNamespace(pid=process, master="proxy", **ports)


@contextlib.contextmanager
def dovecot(folder: pathlib.Path, mail_format: str):
    """Runs a Dovecot that is tuned as its documentation advises: each process is reused for many sessions. It syncs to disk before it answers."""
    ports = {protocol: free_port() for protocol in ("lmtp", "imap", "pop3")}
    owner = pwd.getpwnam("nobody") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())
    (folder / "mail").mkdir(parents=True)
    shutil.chown(folder / "mail", owner.pw_uid)
    services = "".join(f"""
service {name}-login {{
  service_count = 0
  process_min_avail = 2
  client_limit = 5000
  {"chroot =" if os.geteuid() else ""}
  inet_listener {name} {{
    port = {ports[name]}
  }}
}}
service {name} {{
  service_count = 0
  process_min_avail = 20
  process_limit = 5000
}}""" for name in ("imap", "pop3"))
    (folder / "dovecot.conf").write_text(f"""
protocols = lmtp imap pop3
base_dir = {folder}/run
state_dir = {folder}/state
log_path = {folder}/log
info_log_path = /dev/null
listen = 127.0.0.1
ssl = no
disable_plaintext_auth = no
default_client_limit = 16000
{f"default_internal_user = {owner.pw_name}{chr(10)}default_login_user = {owner.pw_name}" if os.geteuid() else ""}
mail_location = {mail_format}:~/mail
mail_fsync = optimized
mail_max_userip_connections = 0
passdb {{
  driver = static
  args = password=secret
}}
userdb {{
  driver = static
  args = uid={owner.pw_uid} gid={owner.pw_gid} home={folder}/mail/%u allow_all_users=yes
}}
service lmtp {{
  process_min_avail = 20
  inet_listener lmtp {{
    port = {ports["lmtp"]}
  }}
}}{services}
""")
    with running(rigs.dovecot.command(folder / "dovecot.conf"), ports["pop3"]) as process:
        yield types.SimpleNamespace(pid=process, master="", **ports)


def plain(store, user: str) -> str:
    """Returns the base64 response for SASL PLAIN. It logs in as the store's master user, if the store has one."""
    return base64.b64encode((f"{user}\0{store.master}\0secret" if store.master else f"\0{user}\0secret").encode()).decode()


class Imap:
    """A session that is logged in."""

    def __init__(self, store, user: str):
        self.socket = socket.create_connection(("127.0.0.1", store.imap))
        self.lines = self.socket.makefile("rb")
        self.lines.readline()
        self.ask(f"AUTHENTICATE PLAIN {plain(store, user)}")

    def ask(self, command: str, done: bytes = b"a OK") -> list[bytes]:
        self.socket.sendall(f"a {command}\r\n".encode())
        answer = [self.lines.readline()]
        while answer[-1].startswith(b"*"):
            answer.append(self.lines.readline())
        if not answer[-1].startswith(done):
            raise SystemExit(f"{command[:40]}: {answer[-1]}")
        return answer

    def close(self):
        self.lines.close()
        self.socket.close()
