"""Each user logs in once, by one provider, mechanism or transport."""
import base64
import hashlib
import hmac
import http.client
import json
import os
import ssl
import subprocess
import time
from collections.abc import Callable, Mapping
from pathlib import Path

import directories
import hashed_users
from rigs import certificates
from rigs.checks import require
from rigs.ports import listens
from rigs.processes import shell
from rigs.waiting import wait_for

from .clients import connected, encoded, for_each, log_in
from .site import ANY_USER, IMAP, Site, user

HTTPS, KDC = 443, 88
ISSUER = "https://login.example.org"


def _measure(site: Site, row: str, size: int, settings: Mapping[str, object], act: Callable[[int], object] = log_in, at_once: int = 8) -> None:
    site.start_fake_stores()
    site.start_proxy(settings)
    with site.measuring(row):
        for_each(size, act, at_once)


def _write_users(size: int, password: Callable[[], str]) -> dict[str, object]:
    Path("users.json").write_text(json.dumps({"domains": ["example.org"], "users": [{"name": user(n), "password": password()} for n in range(size)]}))
    return {"Directory:Provider": "file", "Directory:File:Path": "users.json"}


def _url_safe(octets: bytes) -> str:
    return base64.urlsafe_b64encode(octets).decode().rstrip("=")


def hashes(site: Site, size: int) -> None:
    settings = _write_users(size, lambda: hashed_users.pbkdf2(rounds=5_000)) | {"Directory:Cache:Positive": "0s"}
    _measure(site, "first logins with PBKDF2 of 5,000 rounds", size, settings)
    with site.measuring("the same users return"):
        for_each(size, log_in)


def ldap(site: Site, size: int) -> None:
    settings: dict[str, object] = dict(site.stack.enter_context(directories.slapd(site.folder, size)))
    _measure(site, "LDAP, a twentieth of the users at once", size, settings, at_once=1 + size // 20)


def sql(site: Site, size: int) -> None:
    settings = site.stack.enter_context(directories.postgresql(site.folder, size))
    _measure(site, "PostgreSQL, a twentieth of the users at once", size, settings, at_once=1 + size // 20)


def store_checks(site: Site, size: int) -> None:
    _measure(site, "the provider `store`", size, {"Directory:Provider": "store", "Directory:Store:Domains": ["example.org"], "Stores": {"Login": "password"}})


def oauth(site: Site, size: int) -> None:
    certificates.issue("issuer", "issuer", algorithm="rsa")
    modulus = subprocess.check_output(["openssl", "rsa", "-in", "issuer.key", "-noout", "-modulus"], text=True).strip().partition("=")[2]
    Path("keys.json").write_text(json.dumps({"keys": [{"kty": "RSA", "kid": "1", "e": "AQAB", "n": _url_safe(bytes.fromhex(modulus))}]}))

    def with_token(number: int) -> None:
        parts = {"alg": "RS256", "kid": "1"}, {"iss": ISSUER, "aud": "mail", "email": user(number), "exp": int(time.time()) + 3600}
        signed = ".".join(_url_safe(json.dumps(part).encode()) for part in parts)
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", "issuer.key"], input=signed.encode())
        message = f"user={user(number)}\1auth=Bearer {signed}.{_url_safe(signature)}\1\1"
        with connected(IMAP, "* OK") as imap:
            imap.ask(f"a AUTHENTICATE XOAUTH2 {encoded(message)}", "a OK")

    issuer = {"Issuer": ISSUER, "KeyFile": "keys.json", "Audiences": ["mail"], "Domains": ["example.org"]}
    _measure(site, "OAuth", size, {"Directory:Provider": "oauth", "Directory:OAuth": issuer}, with_token)


def _log_in_by_scram(number: int) -> None:
    first = f"n={user(number)},r={os.urandom(12).hex()}"
    with connected(IMAP, "* OK") as imap:
        challenge = base64.b64decode(imap.ask(f"a AUTHENTICATE SCRAM-SHA-256 {encoded(f'n,,{first}')}", "+ ")[2:]).decode()
        fields = dict(field.split("=", 1) for field in challenge.split(","))
        key = hmac.digest(hashlib.pbkdf2_hmac("sha256", b"secret", base64.b64decode(fields["s"]), int(fields["i"])), b"Client Key", "sha256")
        last = f"c=biws,r={fields['r']}"
        signature = hmac.digest(hashlib.sha256(key).digest(), f"{first},{challenge},{last}".encode(), "sha256")
        proof = base64.b64encode(bytes(one ^ other for one, other in zip(key, signature, strict=True))).decode()
        imap.ask(encoded(f"{last},p={proof}"), "+ ")
        imap.connection.sendall(b"\r\n")
        imap.ask("", "a OK")


def scram(site: Site, size: int) -> None:
    Path("challenge.key").write_text(os.urandom(32).hex())
    settings = {"Authentication:Mechanisms": ["SCRAM-SHA-256"], "Directory:Challenge:KeyFile": "challenge.key"}
    _measure(site, "SCRAM", size, _write_users(size, lambda: "{PLAIN}secret") | settings, _log_in_by_scram)


def kerberos(site: Site, size: int) -> None:
    Path("krb5.conf").write_text(f"""[libdefaults]
        default_realm = EXAMPLE.ORG
        dns_canonicalize_hostname = false
        qualify_shortname = ""
        [realms]
        EXAMPLE.ORG = {{
          kdc = 127.0.0.1:{KDC}
          database_name = {site.folder}/principals
          key_stash_file = {site.folder}/stash
        }}
        """)
    realm = ["env", f"KRB5_CONFIG={site.folder}/krb5.conf", f"KRB5_KDC_PROFILE={site.folder}/krb5.conf", f"KRB5CCNAME={site.folder}/tickets"]
    shell("""exec >kdc.log 2>&1
        kdb5_util create -s -P secret
        kadmin.local addprinc -pw secret user0
        kadmin.local addprinc -randkey imap/localhost
        kadmin.local ktadd -k mail.keytab imap/localhost""", *realm)
    site.start([*realm, "krb5kdc", "-n"], KDC)
    shell("echo secret | kinit user0 >>kdc.log", *realm)
    site.start_fake_stores()
    settings = {"Authentication:Mechanisms": ["GSSAPI"], "Authentication:Kerberos": {"KeytabFile": "mail.keytab", "Realms": ["EXAMPLE.ORG"]}}
    site.start_proxy(_write_users(1, lambda: "{PLAIN}secret") | settings, within=["env", f"KRB5RCACHEDIR={site.folder}"])
    gsasl = [*realm, "gsasl", "--imap", "--no-starttls", "--mechanism", "GSSAPI", "--hostname", "localhost", "--authorization-id", "user0", "--connect", f"127.0.0.1:{IMAP}"]
    with site.measuring("Kerberos"):
        for_each(size, lambda _: subprocess.run(gsasl, stdin=subprocess.DEVNULL, capture_output=True, check=True), at_once=2)


def starttls_with_rsa(site: Site, size: int) -> None:
    certificates.issue("rsa", "localhost", "IP:127.0.0.1", algorithm="rsa")
    context = ssl.create_default_context(cafile="rsa.crt")

    def encrypted(number: int) -> None:
        with connected(IMAP, "* OK") as imap:
            imap.ask("s STARTTLS", "s OK")
            imap.encrypt(context)
            imap.ask(f"a LOGIN {user(number)} secret", "a OK")

    settings: dict[str, object] = {
        "Tls": {"Certificate": "rsa.crt", "Key": "rsa.key"}, "Listeners": [{"Protocol": "imap", "Port": IMAP, "Tls": "starttls"}]}
    _measure(site, "STARTTLS with RSA", size, ANY_USER | settings, encrypted)


def epoll(site: Site, size: int) -> None:
    _measure(site, "epoll, a twentieth of the users at once", size, ANY_USER | {"Transport": "epoll"}, at_once=1 + size // 20)


def https(site: Site, size: int) -> None:
    context, connections = ssl.create_default_context(cafile="tls.crt"), 1 + size // 100

    def browse(first: int) -> None:
        web = http.client.HTTPSConnection("127.0.0.1", HTTPS, context=context, timeout=120)
        for number in range(first, size, connections):
            web.request("GET", "/mail", headers={"Authorization": f"Basic {encoded(f'{user(number)}:secret')}"})
            answer = web.getresponse()
            require(answer.status == 200, f"HTTPS answers {answer.status}: {answer.read()!r}")
            answer.read()
        web.close()

    settings = {"Tls": {"Certificate": "tls.crt", "Key": "tls.key"}, "Http": {"Listen": f"127.0.0.1:{HTTPS}", "Tls": True, "Paths": ["/"]}}
    site.start_fake_stores("http")
    site.start_proxy(ANY_USER | settings)
    wait_for("HTTPS", lambda: listens(HTTPS))
    with site.measuring("an HTTPS request of each user"):
        for_each(connections, browse, at_once=connections)
