"""What docs/kubernetes.md expects to exist: Kubernetes with the image, three Consul servers, two Dovecots, a load balancer and some files."""
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import threading
from pathlib import Path

from rigs import certificates, consul, dovecot, haproxy, kubernetes, processes
from rigs.manual import block_with
from rigs.paths import DEBIAN_13
from rigs.site import MASTER_USER, Site
from rigs.waiting import wait_for

STORES = {"store-1": "192.0.2.21", "store-2": "192.0.2.22"}
CONSULS = {"consul-1": "192.0.2.31", "consul-2": "192.0.2.32", "consul-3": "192.0.2.33"}
BALANCER = "192.0.2.5"
HOST_NAME = "mail.example.org"
CONSUL_NAME = "consul.example.org"
PASSWORD = "secret"


class Surroundings(Site):
    """The files for the page lie in the folder `page`."""

    _subnet = "192.0.2"

    def __init__(self, folder: str | Path) -> None:
        super().__init__(folder)
        self.page = self.folder / "page"
        self.addresses.update(STORES | CONSULS)
        self.consul_tls = ssl.create_default_context()

    def start_all(self, program: Path, users: list[str]) -> None:
        self.open()
        self.page.mkdir()
        kubernetes.start(self, {HOST_NAME: [BALANCER], CONSUL_NAME: list(CONSULS.values())})
        processes.shell("".join(f"ip address add {address}/32 dev lo\n" for address in [*self.addresses.values(), BALANCER]))
        self._start_consul()
        self._start_dovecots()
        self._import_image(program)
        for name in "first-volume", "second-volume":
            kubernetes.add_volume(self, name, "20Gi")
        certificates.issue(self.folder / "public-ca", "Public CA", days=3650)
        self.issue_public_certificate()
        self.write_users(users)
        for file in "master.password", "doveadm.password":
            shutil.copy(self.folder / file, self.page)
        shutil.copy(self.folder / "ca.crt", self.page / "stores-ca.pem")
        os.environ.update(CURL_CA_BUNDLE=f"{self.folder}/public-ca.crt", CONSUL_HTTP_ADDR=f"https://{CONSUL_NAME}:8501",
                          CONSUL_CACERT=f"{self.page}/consul-ca.pem", CONSUL_HTTP_TOKEN_FILE=f"{self.folder}/owners.token")

    def write_users(self, users: list[str]) -> None:
        entries = [{"name": user, "password": f"{{PLAIN}}{PASSWORD}"} for user in users]
        self.write("page/users.json", json.dumps({"domains": ["example.org"], "users": entries}))

    def issue_public_certificate(self) -> None:
        certificates.issue(self.page / "tls", HOST_NAME, f"DNS:{HOST_NAME}", authority=self.folder / "public-ca", days=90)

    def consul(self) -> consul.Consul:
        """The API of a server that runs."""
        return consul.Consul(8501, next(address for name, address in CONSULS.items() if name in self.processes), self.consul_tls)

    def make_consul_authority(self, name: str) -> str:
        """Returns its certificate."""
        certificates.issue(self.folder / name, name, days=3650)
        self.consul_tls.load_verify_locations(self.folder / f"{name}.crt")
        return self.read(f"{name}.crt")

    def certify_consul(self, authority: str) -> None:
        names = [f"DNS:{CONSUL_NAME}", *(f"IP:{address}" for address in CONSULS.values())]
        certificates.issue(self.folder / "consul", CONSUL_NAME, *names, authority=self.folder / authority, days=90)
        for name in CONSULS.keys() & self.processes.keys():
            self.processes[name].send_signal(signal.SIGHUP)

    def start_consul_server(self, name: str) -> None:
        address = CONSULS[name]
        settings = {"server": True, "bootstrap_expect": 3, "node_name": name, "data_dir": name, "bind_addr": address, "client_addr": address,
                    "retry_join": list(CONSULS.values()), "retry_interval": "1s", "ports": {"http": -1, "https": 8501, "dns": -1},
                    "cert_file": "consul.crt", "key_file": "consul.key", "primary_datacenter": "dc1", "disable_update_check": True,
                    "disable_host_node_id": True, "log_level": "warn", **consul.ACLS}
        self.write(f"{name}.json", json.dumps(settings))
        self.start(name, consul.binary(), "agent", "-config-file", f"{name}.json")

    def certify_stores(self, authority: str) -> None:
        names = [f"IP:{address}" for address in STORES.values()]
        certificates.issue(self.folder / "tls", "store", *names, authority=self.folder / authority, days=90)
        self.change_dovecots({file: self.read(file) for file in ("tls.crt", "tls.key")})

    def change_master_password(self, password: str) -> None:
        self.change_dovecots({"masters": f"{MASTER_USER}:{{PLAIN}}{password}\n"})

    def change_dovecots(self, files: dict[str, str]) -> None:
        for store in STORES:
            for name, text in files.items():
                self.write(f"{store}/etc/{name}.new", text)
                (self.folder / store / "etc" / f"{name}.new").rename(self.folder / store / "etc" / name)

    def reload_dovecots(self) -> None:
        for store in STORES:
            self._reload_dovecot(store)

    def _reload_dovecot(self, store: str) -> None:
        """doveadm only sends a signal. Dovecot's master logs that, and answers no other command until it has reloaded."""
        def count_reloads() -> int:
            return self.read(f"{store}/etc/log").count("SIGHUP received")

        before = count_reloads()
        subprocess.run([*self.inside(store), "doveadm", "reload"], check=True)
        wait_for(f"the reload of {store}", lambda: count_reloads() > before)
        subprocess.run([*self.inside(store), "doveadm", "service", "status"], check=True, stdout=subprocess.DEVNULL)

    def start_balancer(self) -> None:
        """As a cloud's, it sends the PROXY protocol header, also in its checks, and follows the service's endpoints."""
        text = f"global\n stats socket {self.folder}/haproxy.sock level admin\ndefaults\n mode tcp\n timeout connect 2s\n timeout client 5m\n timeout server 5m\n"
        for port in 993, 25:
            text += f"listen port-{port}\n bind {BALANCER}:{port}\n source {BALANCER}\n option httpchk GET /readyz\n"
            text += "".join(f" server {pod} {pod}:{port} send-proxy-v2 check check-send-proxy port 8081 inter 2s rise 1 disabled\n"
                            for pod in kubernetes.POD_ADDRESSES)
        self.write("haproxy.cfg", text)
        self.start("haproxy", *haproxy.command("haproxy.cfg"))
        processes.wait_for_port(993, self.processes["haproxy"], self.folder / "haproxy.log", BALANCER)
        ready = "jsonpath={.endpoints[?(@.conditions.ready==true)].addresses[0]}{'\\n'}"
        words = ["kubectl", "-n", "mail", "get", "endpointslices", "-l", "kubernetes.io/service-name=mailproxy", "--watch", "-o", ready]
        watch = subprocess.Popen(words, stdout=subprocess.PIPE)
        self.processes["endpoints"] = watch
        threading.Thread(target=self._follow_endpoints, args=(watch,), daemon=True).start()

    def _follow_endpoints(self, watch: processes.Process) -> None:
        for line in watch.stdout or []:
            ready = line.decode().split()
            commands = [f"{'enable' if pod in ready else 'disable'} server port-{port}/{pod}" for pod in kubernetes.POD_ADDRESSES for port in (993, 25)]
            with socket.socket(socket.AF_UNIX) as control:
                control.connect(f"{self.folder}/haproxy.sock")
                control.sendall(f"{';'.join(commands)}\n".encode())
                control.makefile().read()

    def _start_consul(self) -> None:
        self.write("owners.token", consul.TOKEN)
        self.write("page/consul-ca.pem", self.make_consul_authority("consul-ca"))
        self.certify_consul("consul-ca")
        for name in CONSULS:
            self.start_consul_server(name)
        wait_for("Consul", lambda: len(self.consul().ask("health/service/consul?passing")) == len(CONSULS), interval=1)

    def _start_dovecots(self) -> None:
        certificates.issue(self.folder / "ca", "Stores' CA", days=3650)
        self.certify_stores("ca")
        lines = dovecot.manual_lines().replace("192.0.2.11 192.0.2.12", kubernetes.POD_NETWORK)
        for store in STORES:
            dovecot.start_by_manual(self, store, lines)

    def _import_image(self, program: Path) -> None:
        """As deploy/containers/Dockerfile makes it, from the Debian of the tests."""
        own = self.folder / "kubernetes/image"
        shutil.copytree(program / "bin", own / "opt/mailproxy")
        for folder in "usr/local/bin", "etc/mailproxy", "var/lib/mailproxy":
            (own / folder).mkdir(parents=True)
        (own / "usr/local/bin/mailproxy").symlink_to("/opt/mailproxy/mailproxy")
        (own / "etc/passwd").write_text("mailproxy:x:10001:10001::/var/lib/mailproxy:/usr/sbin/nologin\n")
        config = {"User": "10001:10001", "Entrypoint": ["mailproxy"], "Cmd": ["proxy"],
                  "Env": ["PATH=/usr/local/bin:/usr/bin", "MAILPROXY_CONFIG=/etc/mailproxy/proxy.json", "DOTNET_EnableDiagnostics=0"]}
        debian = ["-C", DEBIAN_13, "--exclude=./usr/share", "--exclude=./var", "--exclude=./dev", "."]
        tag = block_with("kubernetes.md", "hostName:").split()[1]
        kubernetes.import_image(self, f"docker.io/library/{tag}", config, debian, ["-C", own, "."])
