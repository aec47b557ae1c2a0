"""Installs the machines, switches them on and off, and runs commands on them."""
import contextlib
import json
import os
import shlex
import signal
import subprocess
from collections.abc import Sequence
from pathlib import Path

from rigs import certificates, consul, dovecot, haproxy, namespaces, processes
from rigs.manual import blocks
from rigs.program import tested_command
from rigs.site import PASSWORD, Site
from rigs.waiting import wait_for
from rigs.wan import Wan

from . import files
from .layout import CLIENTS, CLIENTS_ADDRESS, HOSTS, PAGE, names_of

# As the shipped units do: Restart=on-failure, RestartSec=2.
_RESTARTING = ["sh", "-c", 'until "$@"; do sleep 2; done', "sh"]

# Eight nodes and many commands share the processors. So they compile nothing a second time, and neither spin nor collect in the background.
_FRUGAL_RUNTIME = {"DOTNET_TC_CallCounting": "0", "DOTNET_TieredPGO": "0", "DOTNET_EnableWriteXorExecute": "0",
                   "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit": "0", "DOTNET_gcConcurrent": "0"}


class Machines(Site):
    """A machine's files are in the folder with its name. The script must have mounts of its own."""

    own_address = CLIENTS_ADDRESS
    _subnet = "192.0.2"
    _server_namespaces = ("--net", "--mount", "--pid", "--uts")

    def __init__(self, folder: str | Path) -> None:
        super().__init__(folder)
        namespaces.require_own("--mount")
        self.wan = self.cleanup.enter_context(contextlib.closing(Wan([CLIENTS, *HOSTS])))
        self.wan.connect_script(CLIENTS, CLIENTS_ADDRESS)
        self._running: dict[str, list[processes.Process]] = {name: [] for name in HOSTS}
        for host in HOSTS.values():
            self.addresses[host.name] = self.dns_records[host.dns_name] = host.first_address

    def install(self, users: Sequence[str], has_fence: bool) -> None:
        self.open()
        processes.shell(f"{self.private_system(CLIENTS)}\necho search example.org >>/etc/resolv.conf")
        self._issue("tls", "DNS:*.example.org")
        self._issue("admin", *(f"IP:{self.addresses[name]}" for name in names_of("proxy", "control")))
        self.write("admin.token", os.urandom(16).hex(), 0o600)
        accounts = [{"name": user, "password": "{PLAIN}" + PASSWORD} for user in users]
        self.write("users.json", json.dumps({"domains": ["example.org"], "users": accounts}), 0o600)
        self._install_programs()
        for name in names_of("proxy", "control"):
            self.write(f"{name}/proxy.json", json.dumps(files.proxy_settings(HOSTS[name], self.folder, has_fence)))
        for name in names_of("store"):
            self.write(f"{name}/store.json", json.dumps(files.store_settings(HOSTS[name])))
            self._issue(f"{name}/store", f"DNS:{HOSTS[name].dns_name}")
        for name in names_of("dovecot"):
            self.write(f"{name}/etc/users", "".join(f"{user}:::::::\n" for user in users))
        for name in names_of("balancer"):
            self.write(f"{name}/haproxy.cfg", files.haproxy_configuration())
        self.write("witness/way", "")

    def make_tokens(self) -> None:
        api = consul.Consul(address=self.addresses["witness"])
        api.wait_for_service("consul", 3)

        # A new Consul 1.7 refuses this until its servers have left the legacy mode of ACLs.
        wait_for("Consul's ACLs", lambda: api.ask("acl/policies"), interval=0.5)
        for name, rules in files.consul_policies().items():
            self.write(f"{name}.token", api.make_token(name, rules), 0o600)

    def way_to(self, name: str) -> list[str]:
        return self.wan.way_to(name)

    def start_consul(self, name: str) -> None:
        if HOSTS[name].role not in ("balancer", "dovecot"):
            self.write(f"{name}/consul.json", json.dumps(files.consul_settings(HOSTS[name], self.addresses[name])))
            self._start_service(name, "consul", consul.binary(), "agent", "-config-file", "consul.json")

    def start_program(self, name: str) -> None:
        match HOSTS[name].role:
            case "balancer":
                self._start_service(name, "haproxy", *haproxy.command("haproxy.cfg"))
            case "proxy" | "control":
                self._start_service(name, "proxy", *tested_command(), "proxy", "--config", "proxy.json")
            case "store":
                self._start_service(name, "store", *tested_command(), "store", "--config", "store.json")
            case "dovecot":
                self._start_dovecot(name)

    def kill_all(self, name: str) -> None:
        """Ends the machine's services, and the commands that run there."""
        running = self._running[name]
        self._running[name] = []
        if name in self.processes:
            running.append(self.processes.pop(name))
        for process in running:
            if process.poll() is None:
                for member in processes.tree(process.pid):
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(member, signal.SIGKILL)
                process.wait()

    def begin(self, name: str, script: str) -> processes.Process:
        """Starts a line that an operator types on this machine."""
        process = subprocess.Popen([*self.way_to(name), "sh", "-ec", script], cwd=self.folder / name, stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self._running[name].append(process)
        return process

    def close(self) -> None:
        for name in HOSTS:
            self.kill_all(name)
        super().close()

    def _install_programs(self) -> None:
        self.write("bin/ssh", files.SSH, 0o755)
        self.write("bin/fence_ipmilan", files.POWER_SWITCH, 0o755)
        self.write("bin/mail-fence", files.fence_host_script(self.folder), 0o755)
        self.write("bin/mailproxy", f'#!/bin/sh\nexec {shlex.join(tested_command())} "$@" --config proxy.json\n', 0o755)
        self.write("bin/consul", f'#!/bin/sh\nCONSUL_HTTP_TOKEN_FILE=../operator.token exec {shlex.quote(consul.binary())} "$@"\n', 0o755)
        self.write("bin/mail-standby", blocks("standby.md", "A server that is behind", "sh")[1], 0o755)
        self.write("catch-up", blocks("standby.md", "A server that is behind", "sh")[0], 0o755)
        self.write("fence", blocks(PAGE, "A fence", "sh")[0], 0o755)
        (self.folder / "power").mkdir()
        os.environ.update(_FRUGAL_RUNTIME)
        os.environ["CONSUL_BINARY"] = consul.binary()
        os.environ["SITE_FOLDER"] = str(self.folder)
        os.environ["PATH"] = f"{self.folder}/bin:{os.environ['PATH']}"

    def _issue(self, stem: str, *names: str) -> None:
        certificates.issue(self.folder / stem, names[0].partition(":")[2], *names, authority=self.folder / "ca")

    def _start_service(self, name: str, service: str, *words: str) -> None:
        command = [*self.way_to(name), *_RESTARTING, *words]
        self._running[name].append(processes.start(command, self.folder / f"{name}.{service}.log", cwd=self.folder / name))

    def _start_dovecot(self, name: str) -> None:
        for line in blocks(PAGE, "Stores", "ini")[0].splitlines():
            key, value = line.split(" = ")
            processes.shell(f"echo {value} >/proc/sys/{key.replace('.', '/')}", *self.way_to(name))
        dovecot.start_replica(self, name, files.dovecot_lines(HOSTS[name]))
        self.write(f"{name}/way", shlex.join(self.inside(name)))
