"""Directories with the users user0@example.org and so on, whose password is "secret". Each yields the proxy's settings for it."""
import base64
import contextlib
import hashlib
import json
import pathlib
import subprocess
from collections.abc import Iterator

import rigs.postgres
from rigs.paths import ROOT
from rigs.ports import free_port
from rigs.processes import running

HASH = "{SSHA}" + base64.b64encode(hashlib.sha1(b"secret" + b"salt").digest() + b"salt").decode()


@contextlib.contextmanager
def users_file(folder: pathlib.Path, users: int) -> Iterator[dict[str, str]]:
    content = {"domains": ["example.org"], "users": [{"name": f"user{n}@example.org", "password": HASH} for n in range(users)]}
    (folder / "users.json").write_text(json.dumps(content))
    yield {"Directory:Provider": "file", "Directory:File:Path": str(folder / "users.json")}


@contextlib.contextmanager
def slapd(folder: pathlib.Path, users: int, mode: str = "bind") -> Iterator[dict[str, str]]:
    data, port = folder / f"slapd-{mode}", free_port()
    data.mkdir()
    schema = pathlib.Path("/etc/ldap/schema")
    (data / "slapd.conf").write_text("\n".join([
        *(f"include {schema / name}.schema" for name in ("core", "cosine", "inetorgperson")), "moduleload back_mdb", "database mdb", "maxsize 1073741824",
        "suffix dc=example,dc=org", "rootdn cn=proxy,dc=example,dc=org", "rootpw service", f"directory {data}", "index mail eq", "index objectClass eq", ""]))
    entries = ["dn: dc=example,dc=org\nobjectClass: domain\ndc: example\n"]
    entries += [f"dn: uid=user{n},dc=example,dc=org\nobjectClass: inetOrgPerson\nuid: user{n}\ncn: user\nsn: {n}\nmail: user{n}@example.org\nuserPassword: {HASH}\n" for n in range(users)]
    (data / "content.ldif").write_text("\n".join(entries))
    (data / "password").write_text("service\n")
    subprocess.run(["/usr/sbin/slapadd", "-q", "-f", data / "slapd.conf", "-l", data / "content.ldif"], check=True, capture_output=True)
    with running(["/usr/sbin/slapd", "-d", "0", "-f", str(data / "slapd.conf"), "-h", f"ldap://127.0.0.1:{port}/"], port):
        yield {
            "Directory:Provider": "ldap", "Directory:Ldap:Servers:0": f"ldap://127.0.0.1:{port}", "Directory:Ldap:BindDn": "cn=proxy,dc=example,dc=org",
            "Directory:Ldap:BindPasswordFile": str(data / "password"), "Directory:Ldap:Base": "dc=example,dc=org", "Directory:Ldap:UserFilter": "(mail={user})",
            "Directory:Ldap:AddressFilter": "(mail={user})", "Directory:Ldap:Domains:0": "example.org", "Directory:Ldap:Name": "mail", "Directory:Ldap:Mode": mode}


@contextlib.contextmanager
def postgresql(folder: pathlib.Path, users: int) -> Iterator[dict[str, str]]:
    with rigs.postgres.running(folder, "postgres") as port:
        rigs.postgres.sql(port, "postgres", (ROOT / "config/sql/postgresql.sql").read_text())
        rows = "".join(f"INSERT INTO mailproxy.users (name, password) VALUES ('user{n}@example.org', '{HASH}');" for n in range(users))
        rigs.postgres.sql(port, "postgres", f"INSERT INTO mailproxy.domains VALUES ('example.org');{rows}")
        yield {"Directory:Provider": "postgresql", "Directory:Sql:ConnectionString": f"Host=127.0.0.1;Port={port};Database=postgres;Username=postgres"}
