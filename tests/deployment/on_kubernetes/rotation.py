"""Replaces each secret in the three steps of docs/secrets.md, while a program calls the admin API."""
import hashlib
import re
import shutil
import threading
import time

from rigs import certificates, kubernetes
from rigs.checks import require
from rigs.waiting import wait_for

from . import page
from .surroundings import Surroundings
from .traffic import Traffic

_NEW = {"master.password": "second-password-of-the-proxies", "doveadm.password": "second-password-of-doveadm", "admin.token": "the-second-token-of-the-admin-api"}
_TOKENS = {"consul.token": "mailproxy-proxy", "operator.token": "mailproxy-operator"}

# The page's time for a node to notice a file that it has.
_NOTICE_SECONDS = 30


class Rotation:
    def __init__(self, site: Surroundings, traffic: Traffic) -> None:
        self.site = site
        self.traffic = traffic
        self.calls = 0
        self.failures: list[str] = []
        self._old = {name: self._read(name).strip() for name in [*_NEW, *_TOKENS]}
        self._done = threading.Event()
        self._calling = threading.Lock()

    def run(self, users: list[str]) -> None:
        (self.site.page / "client").mkdir()
        self._give_client(self._old["admin.token"], self._read("admin-ca.pem"))
        caller = threading.Thread(target=self._call)
        caller.start()
        try:
            for step in self._announce, self._switch, self._retire:
                step()
                self._publish()
        finally:
            self._done.set()
            caller.join()
        self._require_old_token_refused()
        self.site.write_users(users)
        page.run(self.site, page.block("secret() {"))

    def _announce(self) -> None:
        for name, new in _NEW.items():
            self._write(name, f"{self._old[name]}\n{new}\n")
        certificates.issue(self.site.folder / "stores-ca-2", "Second CA of the stores", days=3650)
        certificates.issue(self.site.folder / "admin-ca-2", "Second CA of the admin API", days=3650)
        self._write("consul-ca.pem", self._read("consul-ca.pem") + self.site.make_consul_authority("consul-ca-2"))
        self._write("stores-ca.pem", self._read("stores-ca.pem") + self.site.read("stores-ca-2.crt"))
        self._write("admin-ca.pem", self._read("admin-ca.pem") + self.site.read("admin-ca-2.crt"))
        self.site.change_dovecots({"stores-ca.pem": self._read("stores-ca.pem")})
        self._give_client(self._old["admin.token"], self._read("admin-ca.pem"))
        self.site.issue_public_certificate()

    def _switch(self) -> None:
        self.site.change_master_password(_NEW["master.password"])
        self.site.change_dovecots({"doveadm.password": _NEW["doveadm.password"]})
        self.site.certify_stores("stores-ca-2")

        # Dovecot itself drops what is under way at its reload.
        with self._calling, self.traffic.paused():
            self.site.reload_dovecots()
        self.site.certify_consul("consul-ca-2")
        self._write("admin.token", f"{_NEW['admin.token']}\n{self._old['admin.token']}\n")
        self._give_client(_NEW["admin.token"], self._read("admin-ca.pem"))
        for name, policy in _TOKENS.items():
            self._write(name, self.site.consul().ask("acl/token", {"Policies": [{"Name": policy}]})["SecretID"])
        names = re.findall(r"subjectAltName=(\S+)", page.block("kubectl create namespace"))
        for role, own in zip(("proxy", "operations"), names, strict=True):
            certificates.issue(self.site.page / f"{role}-admin", role, own, authority=self.site.folder / "admin-ca-2", days=365)

    def _retire(self) -> None:
        for name, new in _NEW.items():
            self._write(name, f"{new}\n")
        for name in _TOKENS:
            self.site.write("old.token", self._old[name])
            page.run(self.site, "consul acl token delete -id $(consul acl token read -self -token-file ../old.token | awk '/^AccessorID/ {print $2}')")
        for name in "consul-ca", "stores-ca", "admin-ca":
            shutil.copy(self.site.folder / f"{name}-2.crt", self.site.page / f"{name}.pem")
        self._give_client(_NEW["admin.token"], self._read("admin-ca.pem"))

    def _publish(self) -> None:
        page.run(self.site, page.block("secret() {"))
        expected = {"master.password": "master.password", "consul.token": "consul.token", "admin/ca.crt": "admin-ca.pem"}
        for role, own in ("proxy", {"tls/tls.crt": "tls.crt"}), ("operations", {"admin.token": "admin.token"}):
            for pod in page.pods(role):
                self._await_files(pod["metadata"]["name"], expected | own | {"admin/tls.crt": f"{role}-admin.crt"})
        time.sleep(_NOTICE_SECONDS)

    def _await_files(self, pod: str, files: dict[str, str]) -> None:
        digests = [hashlib.sha256((self.site.page / name).read_bytes()).hexdigest() for name in files.values()]
        words = ["-n", "mail", "exec", pod, "--", "sha256sum", *(f"/etc/mailproxy/{name}" for name in files)]
        wait_for(f"the new secrets in {pod}", lambda: kubernetes.kubectl(*words).split()[::2] == digests, interval=2)

    # The first needs each node's admin API and Consul, and the second doveadm.
    def _call(self) -> None:
        while not self._done.wait(1):
            command = ("user flush", "locate")[self.calls % 2]
            with self._calling:
                done = page.attempt(self.site, f"cd client; mailproxy {command} alice@example.org {page.API}")
            self.calls += 1
            if done.returncode != 0:
                self.failures.append(f"{time.strftime('%T')} {command}: {done.stdout}")

    def _require_old_token_refused(self) -> None:
        self._give_client(self._old["admin.token"], self._read("admin-ca.pem"))
        done = page.attempt(self.site, f"cd client; mailproxy proxies {page.API}")
        require("needs the token" in done.stdout, f"the old admin token still works: {done.stdout}")

    def _give_client(self, token: str, authorities: str) -> None:
        for name, text in ("admin.token", token), ("admin-ca.pem", authorities):
            self._write("client/new", text)
            (self.site.page / "client/new").rename(self.site.page / "client" / name)

    def _read(self, name: str) -> str:
        return self.site.read(f"page/{name}")

    def _write(self, name: str, text: str) -> None:
        self.site.write(f"page/{name}", text, 0o600)
