"""Configures the proxies that bench/yardstick compares. Each function writes a proxy's files, and returns the command that runs it in the foreground."""
import dataclasses
import json
import os
import pathlib

import hashed_users
import rigs.debian
import rigs.dovecot
import rigs.haproxy
import rigs.nginx
from rigs import certificates
from rigs.consul import Consul
from rigs.ports import free_port

CONNECTIONS = 9000
LISTENERS = "imap", "imaps", "pop3", "pop3s", "submission", "mx"  # in the order of config/bench.json
STORE_PORTS = "imap", "pop3", "smtp", "http", "imaps"  # in the order of fakestore's arguments


@dataclasses.dataclass
class Setup:
    """One proxy's surroundings. A deployed proxy has TLS on both sides, shows the store a certificate, checks the store's, and logs each session."""
    folder: pathlib.Path
    keys: pathlib.Path
    is_deployed: bool
    has_hashes: bool = False  # the proxy checks the passwords of hashed_users
    ports: dict[str, int] = dataclasses.field(default_factory=lambda: {name: free_port() for name in (*LISTENERS, "metrics")})
    store: dict[str, int] = dataclasses.field(default_factory=lambda: {name: free_port() for name in STORE_PORTS})
    bulk_ports: dict[str, int] = dataclasses.field(default_factory=dict)  # for a proxy that needs other settings for large transfers

    @property
    def log(self) -> pathlib.Path:
        return self.folder / "log"

    def write(self, name: str, text: str) -> pathlib.Path:
        (self.folder / name).write_text(text)
        return self.folder / name


def make_keys(folder: pathlib.Path) -> None:
    """Makes a CA and three ECDSA certificates. NAME.pem has both NAME.crt and NAME.key."""
    for name, host in ("ca", "authority"), ("proxy", "mail.example.org"), ("store", "localhost"), ("client", "proxy-1"):
        if name == "ca":
            certificates.issue(folder / name, host, days=365)
        else:
            certificates.issue(folder / name, host, f"DNS:{host}", "IP:127.0.0.1", authority=folder / "ca", days=365)
        (folder / f"{name}.pem").write_text((folder / f"{name}.crt").read_text() + (folder / f"{name}.key").read_text())


def mailproxy(setup: Setup, command: list[str], agent: Consul | None) -> list:
    keys, name = setup.keys, setup.folder.name
    if not setup.is_deployed:
        settings = [f"Listeners:{index}:Port={setup.ports[listener]}" for index, listener in enumerate(LISTENERS)]
        settings += [f"Routing:Stores:0:Ports:{service}={setup.store.get(service, setup.store['smtp'])}" for service in ("imap", "pop3", "lmtp", "submission")]
        settings += [f"Tls:Certificate={keys}/proxy.crt", f"Tls:Key={keys}/proxy.key"]
        return [*command, *(part for setting in settings for part in ("--set", setting))]
    agent.ask("catalog/register", {"Node": name, "Address": "127.0.0.1",
                                   "Service": {"ID": "store-1", "Service": name, "Meta": {"imaps": str(setup.store["imaps"]), "tls": "implicit"}}})
    agent.put({f"{name}/slots": json.dumps({"count": 4096, "ranges": [{"from": 0, "to": 4095, "store": "store-1"}]})})
    directory: dict = {"Provider": "static", "Static": {"Password": "{PLAIN}secret"}}
    if setup.has_hashes:
        users = {"domains": list(map(hashed_users.domain_of, hashed_users.SCHEMES)),
                 "users": [{"name": user, "password": hashed} for user, hashed in hashed_users.hashes().items()]}
        directory = {"Provider": "file", "File": {"Path": str(setup.write("users.json", json.dumps(users)))}, "Cache": {"Positive": "00:00:00"}}
    return [*command[:command.index("proxy")], "proxy", "--config", setup.write("proxy.json", json.dumps({
        "Node": {"Name": name, "HostName": "mail.example.org", "Address": "127.0.0.1"},
        "Listeners": [{"Protocol": "imap", "Address": "127.0.0.1", "Port": setup.ports["imaps"], "Tls": "implicit"}],
        "Tls": {"Certificate": f"{keys}/proxy.crt", "Key": f"{keys}/proxy.key"},
        "Directory": directory,
        "Consul": {"Address": f"127.0.0.1:{agent.port}", "Prefix": name, "StoreServiceName": name},
        "Stores": {"Login": "external", "Tls": {"Authorities": f"{keys}/ca.crt", "ClientCertificate": f"{keys}/client.crt", "ClientKey": f"{keys}/client.key"}},
        "Http": {"Admin": f"127.0.0.1:{setup.ports['metrics']}"}, "AccessLog": {"Target": str(setup.log)}, "Log": {"Level": "warning"}}))]


def mailproxy_in(setup: Setup, root: pathlib.Path, program: pathlib.Path, command: list[str], agent: Consul | None) -> list:
    """Runs the packed program with the libraries of the Debian in the folder `root`."""
    return [*rigs.debian.within(root, setup.keys, program), *mailproxy(setup, command, agent)]


def haproxy(setup: Setup, root: pathlib.Path | None = None) -> list:
    """With `root`, takes HAProxy and its libraries from the Debian in that folder."""
    keys = setup.keys
    # The options tcp-smart-* save a packet where the client speaks first, as in TLS.
    front = f" ssl crt {keys}/proxy.pem\n option tcp-smart-accept"
    back = f" ssl crt {keys}/client.pem ca-file {keys}/ca.crt verify required verifyhost localhost\n option tcp-smart-connect\n log stdout format raw local0\n option tcplog"
    routes = [("imaps", front, "imaps", back)] if setup.is_deployed else [
        ("imap", "", "imap", ""), ("pop3", "", "pop3", ""), ("submission", "", "smtp", ""), ("imaps", front, "imap", "")]
    # Splicing is for large answers, and splice-auto does not notice these. So the bulk cases get listeners of their own.
    for name in () if setup.is_deployed else ("imap", "pop3"):
        setup.ports[f"{name}-bulk"] = setup.bulk_ports[name] = free_port()
        routes.append((f"{name}-bulk", "\n option splice-response", name, ""))
    config = setup.write("haproxy.cfg", f"""global
 nbthread {os.cpu_count()}
 maxconn {CONNECTIONS}
 maxpipes 256
 tune.pipesize 1048576
defaults
 mode tcp
 timeout client 1h
 timeout server 1h
 timeout connect 5s
""" + "".join(f"listen {name}\n bind 127.0.0.1:{setup.ports[name]}{bind}\n server s 127.0.0.1:{setup.store[to]}{server}\n" for name, bind, to, server in routes))
    return rigs.haproxy.command(config, root)


def nginx(setup: Setup) -> list:
    servers = (("imap", "", "imap"), ("imaps", " ssl", "imap"), ("pop3", "", "pop3"), ("submission", "", "smtp; smtp_auth plain"), ("mx", "", "smtp; smtp_auth none"))
    return rigs.nginx.command(setup.write("nginx.conf", f"""
load_module modules/ngx_mail_module.so;
worker_processes {os.cpu_count()}; pid {setup.folder}/nginx.pid; error_log {setup.log} warn;
events {{ worker_connections {CONNECTIONS}; multi_accept on; }}
mail {{ server_name mail.example.org; auth_http 127.0.0.1:{setup.store["http"]}/auth; proxy_pass_error_message on; xclient on;
imap_capabilities IMAP4rev1 SASL-IR IDLE ID LITERAL+;
ssl_certificate {setup.keys}/proxy.crt; ssl_certificate_key {setup.keys}/proxy.key; ssl_protocols TLSv1.2 TLSv1.3;
""" + "".join(f"server {{ listen 127.0.0.1:{setup.ports[name]}{tls} backlog=4096; protocol {protocol}; }}\n" for name, tls, protocol in servers) + "}\n"))


def dovecot(setup: Setup) -> list:
    """Dovecot's login processes run in its "high-performance mode"."""
    services = {"imap": ("imaps", ["imap", "imaps"])} if setup.is_deployed else {
        "imap": ("imap", ["imap", "imaps"]), "pop3": ("pop3", ["pop3", "pop3s"]), "submission": ("smtp", ["submission"])}
    host = "host=localhost hostip=127.0.0.1 ssl=yes" if setup.is_deployed else "host=127.0.0.1"
    text = f"""base_dir = {setup.folder}/run
state_dir = {setup.folder}/run
log_path = {setup.log}
protocols = {" ".join(services)}
listen = 127.0.0.1
ssl_cert = <{setup.keys}/proxy.crt
ssl_key = <{setup.keys}/proxy.key
ssl_client_cert = <{setup.keys}/client.crt
ssl_client_key = <{setup.keys}/client.key
ssl_ca = <{setup.keys}/ca.crt
ssl_require_crl = no
disable_plaintext_auth = no
mail_max_userip_connections = 0
submission_relay_host = 127.0.0.1
default_client_limit = {2 * CONNECTIONS}
"""
    if setup.has_hashes:
        users = setup.write("passwd", "".join(f"{user}:{hashed}\n" for user, hashed in hashed_users.hashes().items()))
        fields = f"proxy=y {host} port={setup.store['imaps']} pass=secret"
        text += f"auth_cache_size = 10M\npassdb {{\n  driver = passwd-file\n  args = {users}\n  default_fields = {fields}\n}}\n"
    else:
        text += f"passdb {{\n  driver = static\n  args = nopassword=y proxy=y {host} pass=secret\n}}\n"
    for protocol, (to, listeners) in services.items():
        if not setup.has_hashes:
            text += f"protocol {protocol} {{\n  passdb {{\n    driver = static\n    args = nopassword=y proxy=y {host} port={setup.store[to]} pass=secret\n  }}\n}}\n"
        text += f"service {protocol}-login {{\n  service_count = 0\n  process_min_avail = {os.cpu_count()}\n  process_limit = {os.cpu_count()}\n"
        text += f"  client_limit = {CONNECTIONS}\n  vsz_limit = 8G\n"
        text += "".join(f"  inet_listener {name} {{\n    port = {setup.ports[name]}\n  }}\n" for name in listeners) + "}\n"
    return rigs.dovecot.command(setup.write("dovecot.conf", text))
