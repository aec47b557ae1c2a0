"""The machines of a cluster on one bridge, and the operator's desk, which reaches each by ssh."""
import contextlib
import json
import os
import re
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from rigs import consul, dovecot
from rigs.checks import require
from rigs.machine import Machine, booted
from rigs.manual import blocks
from rigs.networks import Bridge
from rigs.paths import DEBIAN_13, ROOT

from .shapes import HOST_NAME, NUMBERS, PAGE, Host, Shape, address_of

ALICE, BOB = "alice@example.org", "bob@example.org"
PASSWORD = "secret"
_TUNING = [f"{name}={value}" for name, value in os.environ.items() if re.match("DOTNET_(T|Enable|gc)", name)]

# Dropbear has no SFTP, so scp takes its older protocol.
_PROFILE = "".join(f"export {variable}; " for variable in _TUNING) + 'scp() { command scp -O "$@"; }\n'


class Site(contextlib.ExitStack):
    def __init__(self, shape: Shape, package: Path, older: Path | None = None) -> None:
        """With `older`, the machines begin with that package."""
        super().__init__()
        self.shape, self.package, self.older = shape, package, older
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.bridge = Bridge(address_of(NUMBERS["test"], 4), address_of(NUMBERS["test"], 6))
        self.callback(self.bridge.close)
        self.machines: dict[str, Machine] = {}
        self.hosts = {host.name: host for host in shape.hosts}
        self.numbers = dict(NUMBERS)
        self.settings: dict[str, Any] = {"Balancers": [self.address("balancer")]} if shape.has_balancer else {}
        self.knows_other_addresses = older is None

    def addresses(self, name: str) -> list[str]:
        families = self.shape.families_of(self.hosts.get(name, Host(name)))
        return [address_of(self.numbers[name], family) for family in families]

    def address(self, name: str) -> str:
        return self.addresses(name)[0]

    def names(self, role: str) -> list[str]:
        return sorted(name for name, host in self.hosts.items() if role in host.roles)

    def start(self) -> None:
        (self.folder / "ssh").mkdir()
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.folder / "ssh/id_ed25519"], check=True)
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(self.boot, [Host("desk"), *self.shape.hosts]))
        if self.shape.has_balancer:
            self._start_balancer()

    def boot(self, host: Host) -> None:
        self._boot_system(host)
        if host.dovecot:
            accounts = [dovecot.Account(user, PASSWORD) for user in (ALICE, BOB)]
            dovecot.start_stock_on(self.machines[host.name], accounts, version=host.dovecot, mail_format="maildir")
        else:
            self.run(host.name, f"dpkg -i /mnt/{'older' if self.older else 'mailproxy'}.deb")
        if host.name == "old":
            self.run("old", f"doveadm save -u {ALICE}", given="Subject: old mail\n\nHello\n")

    def write_names(self, name: str) -> None:
        """Stands for the DNS."""
        lines = "".join(f"{self.address(other)} {other}\n" for other in self.numbers)
        self.run(name, "cat >/etc/hosts", given=f"127.0.0.1 localhost\n{lines}")

    def attempt(self, name: str, script: str) -> subprocess.CompletedProcess[str]:
        return self.machines[name].attempt(_PROFILE + script)

    def run(self, name: str, script: str, exit_code: int = 0, given: str = "") -> str:
        return self.machines[name].run(_PROFILE + script, given, exit_code)

    def expect(self, name: str, script: str, text: str = "", exit_code: int = 0, given: str = "") -> str:
        began = time.monotonic()
        said = self.run(name, script, exit_code, given)
        print(f"{name}$ {script.strip()}\n{said}({time.monotonic() - began:.0f} s)", flush=True)
        require(text in said, f"that does not say '{text}'")
        return said

    def write_file(self) -> None:
        file = {"HostName": HOST_NAME, "Machines": [self._line_of(host) for host in self.hosts.values()], **self.settings}
        self.run("desk", "cat >cluster.json", given=json.dumps(file, indent=2))

    def start_it(self, text: str = "", exit_code: int = 0, *, for_cluster: str = "", for_consul: str = "") -> str:
        """Writes the cluster's file, and runs the commands of "Start it" for its machines, with these further options."""
        self.write_file()
        script = self.starting_script().replace("init cluster cluster.json", f"init cluster cluster.json {for_cluster}")
        script = script.replace("init consul cluster.json", f"init consul cluster.json {for_consul}")
        return self.expect("desk", script, text, exit_code)

    def starting_script(self) -> str:
        return with_machines(blocks(PAGE, "Start it", "sh")[0], list(self.hosts))

    def store_of(self, user: str) -> str:
        return str(json.loads(self.run("proxy-1", f"mailproxy route {user} --json"))[0]["store"])

    def print_journals(self) -> None:
        for name in self.machines:
            lines = self.attempt(name, "journalctl --no-pager -o cat -n 25 -u dovecot -u balancer -u 'mailproxy-*'").stdout
            print(f"== {name}\n{lines}")

    def _line_of(self, host: Host) -> dict[str, Any]:
        address, *others = map(self.shape.spelled, self.addresses(host.name))
        line = {"Name": host.name, "Address": address, "Roles": host.roles}
        logs_in = "proxy" in host.roles or "operations" in host.roles
        return line | {"OtherAddresses": others} if others and logs_in and self.knows_other_addresses else line

    def _boot_system(self, host: Host) -> None:
        mounts = [f"{self.package.resolve()}:/mnt/mailproxy.deb", f"{self.folder}/ssh:/mnt/ssh", f"{ROOT}/deploy:/mnt/deploy"]
        mounts += [f"{self.older.resolve()}:/mnt/older.deb"] if self.older else []
        mounts += [f"{consul.binary()}:/usr/local/bin/consul"] if host.roles != ("dovecot",) else []
        if host.dovecot == "2.4":
            mounts += ["/usr/sbin/dropbear", "/usr/bin/scp", *map(str, Path("/usr/lib").glob("*/libtom*.so.1"))]
        system = DEBIAN_13 if host.dovecot == "2.4" else Path("/")
        address, *others = self.addresses(host.name)
        options = [f"--bind-ro={mount}" for mount in mounts]
        self.machines[host.name] = self.enter_context(booted(self.folder / host.name, system, self.bridge, address, *options))
        for other in others:
            self.machines[host.name].add_address(other)
        self.write_names(host.name)
        self.run(host.name, f"""
            rm -rf .ssh && mkdir -p .ssh /etc/dropbear && cp /mnt/ssh/id_ed25519.pub .ssh/authorized_keys
            printf 'IdentityFile /mnt/ssh/id_ed25519\nStrictHostKeyChecking accept-new\nLogLevel error\n' >.ssh/config
            printf 'export {" ".join(["LANG=C", *_TUNING])}\n' >.bashrc
            mkdir -p /run/systemd/system/mailproxy-proxy.service.d
            printf '[Service]\nEnvironment=MAILPROXY__Rehearsal=0s\n' >/run/systemd/system/mailproxy-proxy.service.d/no-warm-up.conf
            systemctl set-environment LANG=C {" ".join(_TUNING)}
            systemd-run --quiet dropbear -F -R -s""")

    def _start_balancer(self) -> None:
        """The shipped configuration, with the addresses of this cluster's two proxies."""
        text = re.sub(r".*server proxy-3 .*\n", "", (ROOT / "deploy/haproxy/haproxy.cfg").read_text())
        if self.shape.family == 6:
            text = re.sub(r"192\.0\.2\.(\d+):", r"[2001:db8::\1]:", text)
            text = re.sub(r"bind :(\d+)", r"bind :::\1 v4v6", text)
        self._boot_system(Host("balancer"))
        self.run("balancer", "cat >haproxy.cfg; systemd-run --quiet --unit balancer haproxy -n 1000 -f $PWD/haproxy.cfg", given=text)


def with_machines(script: str, names: list[str]) -> str:
    """Gives the loop of one of the manual's scripts the machines of another cluster."""
    return re.sub(r"for machine in [^;]+;", f"for machine in {' '.join(names)};", script)
