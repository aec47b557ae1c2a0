"""Runs the commands of docs/kubernetes.md."""
import json
import subprocess
from typing import Any

from rigs import kubernetes
from rigs.checks import require
from rigs.manual import block_with
from rigs.paths import ROOT

from .surroundings import Surroundings

API = "--api https://mailproxy-operations.mail.svc:8083 --api-token-file admin.token --api-authorities admin-ca.pem"


def block(words: str) -> str:
    return block_with("kubernetes.md", words)


def attempt(site: Surroundings, script: str) -> subprocess.CompletedProcess[str]:
    """The script has the page's function `ops`. Its errors are part of its output."""
    ops = next(line for line in block("ops() {").splitlines() if line.startswith("ops() {"))
    return subprocess.run(["bash", "-eo", "pipefail", "-c", f"{ops}\n{script}"], cwd=site.page, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900)


def run(site: Surroundings, script: str) -> str:
    done = attempt(site, script)
    require(done.returncode == 0, f"this ended with {done.returncode}:\n{script}\n{done.stdout}")
    return done.stdout


def install(site: Surroundings) -> None:
    (site.page / "deploy").symlink_to(ROOT / "deploy")
    (site.page / "values.yaml").write_text(block("hostName:"))
    for words in "consul acl policy create", "kubectl create namespace", "secret() {", "helm install":
        run(site, block(words))


def upgrade(site: Surroundings, replicas: int, options: str = "") -> None:
    """Returns when only the new pods are left."""
    run(site, f"""{block("helm upgrade").strip().replace("=5", f"={replicas}")} {options}
        kubectl -n mail rollout status deployment/mailproxy
        kubectl -n mail rollout status statefulset/mailproxy-operations""")
    leaving = [pod["metadata"]["name"] for pod in pods("proxy") if "deletionTimestamp" in pod["metadata"]]
    if leaving:
        kubernetes.kubectl("-n", "mail", "wait", "--for=delete", "--timeout=300s", "pod", *leaving)


def pods(component: str) -> list[Any]:
    return list(kubernetes.get("-n", "mail", "pods", "-l", f"app.kubernetes.io/component={component}")["items"])


def node_names() -> set[str]:
    return {pod["metadata"]["name"] for pod in pods("proxy") + pods("operations")}


def names_in_consul(site: Surroundings) -> set[str]:
    """The pods that any key is named after."""
    last_parts = {key.rpartition("/")[2] for key in site.consul().ask("kv/mailproxy/?keys")}
    return {name for name in last_parts if name.startswith("mailproxy-")}


def ask(site: Surroundings, command: str) -> Any:
    """Returns the JSON of a command by the admin API."""
    return json.loads(run(site, f"mailproxy {command} --json {API}"))
