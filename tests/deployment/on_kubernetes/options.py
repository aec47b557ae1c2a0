"""Gives the chart's output with each option on to the API server, and its alerts to promtool."""
import json
import re

from rigs import kubernetes
from rigs.checks import require

from . import page
from .surroundings import Surroundings

_PEERS = [{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "other"}}}]
_ALL = {
    "listenAddress": "::",
    "proxies": {"listeners": [{"Protocol": "submission", "Port": 587}, {"Protocol": "lmtp", "Port": 24}], "config": {"Http": {"Listen": "[::]:443"}},
                "podAnnotations": {"note": "text"}},
    "operations": {"storageClassName": "fast"},
    "autoscaler": {"enabled": True},
    "networkPolicy": {"enabled": True, "adminFrom": _PEERS, "healthFrom": _PEERS, "lmtpFrom": _PEERS},
    "certManager": {"enabled": True, "publicIssuer": {"kind": "ClusterIssuer", "name": "public"}},
    "prometheus": {"enabled": True, "labels": {"release": "prometheus"}}}
_OF_OTHERS = {"Issuer", "Certificate", "PodMonitor", "PrometheusRule"}
_OPTIONAL = {"HorizontalPodAutoscaler", "NetworkPolicy", *_OF_OTHERS}
_TEMPLATE = "helm template all deploy/helm -n mail -f values.yaml"

# An option, and words of its refusal.
_MISTAKES = [
    ("--set proxies.replica=3", "replica"),
    ("--set hostName=", "Set hostName"),
    ("--set proxies.listeners[0].Protocol=lmtp,proxies.listeners[0].Port=24", "networkPolicy.enabled"),
    ("--set config.Admin.ConsulTokenFile=operator.token", "not for proxies")]

_ALERTS_TEST = {"rule_files": ["rules.yml"], "tests": [{
    "interval": "30s",
    "input_series": [{"series": 'mailproxy_node_ready{mailproxy_cluster="other"}', "values": "0x40"}],
    "promql_expr_test": [{"expr": "count by (alertname, mailproxy_cluster) (ALERTS)", "eval_time": "10m",
                          "exp_samples": [{"labels": '{alertname="NoNodeReports", mailproxy_cluster="mail/all"}', "value": 1}]}]}]}


def check(site: Surroundings) -> None:
    site.write("page/all.json", json.dumps(_ALL))
    page.run(site, "helm lint --strict deploy/helm -f values.yaml -f all.json")
    documents = [text for text in page.run(site, f"{_TEMPLATE} -f all.json 2>/dev/null").split("\n---\n") if _kind_of(text)]
    missing = _OPTIONAL - set(map(_kind_of, documents))
    require(not missing, f"the chart has rendered no {missing}")
    kubernetes.kubectl("label", "namespace", "mail", "pod-security.kubernetes.io/warn=restricted")
    own = "\n---\n".join(text for text in documents if _kind_of(text) not in _OF_OTHERS)
    kubernetes.kubectl("-n", "mail", "apply", "--validate=strict", "--warnings-as-errors", "--dry-run=server", "-f", "-", given=own)

    site.write("page/rules.yml", next(text for text in documents if _kind_of(text) == "PrometheusRule").partition("\nspec:\n")[2])
    site.write("page/rules.test.yml", json.dumps(_ALERTS_TEST))
    page.run(site, "promtool test rules rules.test.yml")

    for option, words in _MISTAKES:
        done = page.attempt(site, f"{_TEMPLATE} '{option.replace(' ', '=', 1)}'")
        require(done.returncode != 0 and words in done.stdout, f"{option} was not refused: {done.stdout[:500]}")


def _kind_of(document: str) -> str:
    found = re.search(r"(?m)^kind: (\w+)", document)
    return found[1] if found else ""
