"""Makes keys and certificates with openssl."""
import subprocess
from pathlib import Path

_KEYS = {"ec": ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"], "rsa": ["rsa:2048"]}


def issue(stem: str | Path, subject: str, *names: str, authority: Path | None = None, algorithm: str = "ec",
          days: int = 2, is_leaf: bool = False) -> None:
    """Writes STEM.key and STEM.crt, for names such as DNS:store and IP:127.0.0.1.

    `authority` is the stem of the issuer. Without one, the certificate signs itself, and is a CA unless `is_leaf`."""
    command = ["openssl", "req", "-x509", "-newkey", *_KEYS[algorithm], "-nodes", "-days", str(days)]
    command += ["-subj", f"/CN={subject}", "-keyout", f"{stem}.key", "-out", f"{stem}.crt"]
    if authority:
        command += ["-CA", f"{authority}.crt", "-CAkey", f"{authority}.key"]
    if authority or is_leaf:
        command += ["-addext", "basicConstraints=CA:FALSE"]
    if names:
        command += ["-addext", f"subjectAltName={','.join(names)}"]
    subprocess.run(command, check=True, capture_output=True)


def public_key(private_key: Path) -> str:
    return subprocess.check_output(["openssl", "pkey", "-pubout", "-in", private_key], text=True)
