"""The users of the yardstick's case login-hashes. Each scheme has a domain, and each password is "secret" with a salt of its own."""
import base64
import functools
import hashlib
import os
import subprocess

USERS = 20  # of each scheme
PBKDF2_ROUNDS = 600_000  # as `mailproxy user add`
DOVEADM = {"plain": ["PLAIN"], "bcrypt": ["BLF-CRYPT", "-r", "10"], "argon2id": ["ARGON2ID"]}
SCHEMES = [*DOVEADM, "pbkdf2"]


def domain_of(scheme: str) -> str:
    return f"{scheme}.example"


def hash_of(scheme: str) -> str:
    if scheme in DOVEADM:
        return subprocess.check_output(["doveadm", "-O", "pw", "-p", "secret", "-s", *DOVEADM[scheme]], text=True).strip()
    return pbkdf2(PBKDF2_ROUNDS)


def pbkdf2(rounds: int) -> str:
    salt = os.urandom(16)
    parts = salt, hashlib.pbkdf2_hmac("sha256", b"secret", salt, rounds)
    return f"{{PBKDF2-SHA256}}{rounds}$" + "$".join(base64.b64encode(part, b"./").decode().rstrip("=") for part in parts)


@functools.cache
def hashes() -> dict[str, str]:
    """By the user's name."""
    return {f"user{number}@{domain_of(scheme)}": hash_of(scheme) for scheme in SCHEMES for number in range(USERS)}
