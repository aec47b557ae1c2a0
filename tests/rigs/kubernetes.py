"""Starts a Kubernetes of one node, with containerd and crun, from conda-forge and Debian. Needs root, in NAMESPACES of its own.

It has no kube-proxy, so services have no addresses; and no cgroups, so no resource limits. NetworkPolicies have no effect.
"""
import hashlib
import io
import json
import os
import secrets
import shlex
import shutil
import subprocess
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from . import certificates, namespaces, processes
from .checks import Fault, require
from .paths import RESULTS
from .site import Site
from .waiting import wait_for

NAMESPACES = ("--uts", "--ipc", *namespaces.OWN_PROCESSES)
TOOLS = RESULTS / "kubernetes"
PATH = f"{TOOLS}/env/bin:{TOOLS}/debian/usr/bin"

# Few, so that pods soon get each other's.
POD_ADDRESSES = [f"10.244.0.{number}" for number in range(2, 16)]
POD_NETWORK = "10.244.0.0/24"
_API, _DNS, _NODE, _API_SERVICE = "10.0.0.1", "10.0.0.10", "10.0.1.1", "10.96.0.1"
_CONDA = ["kubernetes-server=1.34", "kubernetes-node=1.34", "kubernetes-client=1.34", "kubernetes-helm", "etcd", "coredns"]
_DEBIAN = "containerd containernetworking-plugins busybox-static libyajl2 crun"
_PAUSE = "localhost/pause:1"

# Nothing in here may change the machine: its cgroups and sysctls become read-only, and the kubelet finds plain files for those that it would set.
_MOUNTS = """
    mount --make-rprivate /
    hostname node-1
    mkdir cgroup kubelet
    mount --rbind /sys/fs/cgroup cgroup
    mount -t sysfs -o ro sysfs /sys
    mount --move cgroup /sys/fs/cgroup
    for tree in /sys/fs/cgroup /sys/fs/cgroup/*; do ! mountpoint -q $tree || mount -o remount,bind,ro $tree; done
    ! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified    # crun 1.8 knows no hybrid layout
    for part in vm kernel fs; do mount --bind /proc/sys/$part /proc/sys/$part; mount -o remount,bind,ro /proc/sys/$part; done
    mount -t tmpfs -o mode=755 run /run
    mount --make-rshared /run
    for folder in /etc /var/lib /var/log /opt /usr/libexec; do
        mkdir -p overlay$folder/upper overlay$folder/work
        mount -t overlay overlay -o lowerdir=$folder,upperdir=$PWD/overlay$folder/upper,workdir=$PWD/overlay$folder/work $folder
    done
    mount --bind kubelet kubelet
    mount --make-rshared kubelet
    for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
        file=/run/$(basename ${setting%=*})
        echo ${setting#*=} >$file
        mount --bind $file /proc/sys/${setting%=*}
    done"""

# The kubelet needs a default route. Both ends of its link are in this namespace.
_NETWORK = f"""
    for address in {_API} {_DNS} {_API_SERVICE}; do ip address add $address/32 dev lo; done
    ip link add out0 type veth peer name out1
    ip link set out0 up
    ip link set out1 up
    ip address add {_NODE}/24 dev out0
    ip route add default via 10.0.1.2
    echo 1 >/proc/sys/net/ipv4/ip_forward
    rm -f /etc/resolv.conf
    printf 'search cluster.local\\nnameserver {_DNS}\\noptions ndots:5\\n' >/etc/resolv.conf"""

_KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
    "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
    "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "cgroupDriver": "cgroupfs", "failSwapOn": False, "oomScoreAdj": 0,
    "makeIPTablesUtilChains": False, "localStorageCapacityIsolation": False, "evictionHard": {"memory.available": "1Mi"},
    "imageGCHighThresholdPercent": 100, "featureGates": {"KubeletInUserNamespace": True},
    "clusterDNS": [_DNS], "clusterDomain": "cluster.local", "resolvConf": "", "syncFrequency": "5s"}


def install() -> None:
    """Call this before the network is left."""
    if not (TOOLS / "env/bin/kubelet").exists():
        if not shutil.which("micromamba"):
            raise SystemExit("micromamba is not in PATH. It is needed to install Kubernetes.")
        print(f"Installing Kubernetes from conda-forge into {TOOLS} ...", flush=True)
        subprocess.run(["micromamba", "create", "-qy", "-p", TOOLS / "env", "-c", "conda-forge", *_CONDA], check=True)
    if not (TOOLS / "debian/usr/bin/crun").exists():
        processes.shell(f"""cd {shlex.quote(str(TOOLS))}
            apt-get -qq download {_DEBIAN}
            for package in *.deb; do dpkg -x $package debian; rm $package; done""")


def kubectl(*words: str, given: str = "") -> str:
    done = subprocess.run(["kubectl", *words], input=given, capture_output=True, text=True, timeout=600)
    require(done.returncode == 0, f"kubectl {shlex.join(words)}\n{done.stdout}{done.stderr}")
    return done.stdout


def get(*words: str) -> Any:
    return json.loads(kubectl("get", *words, "-o", "json"))


def start(site: Site, names: Mapping[str, Sequence[str]]) -> None:
    """Its files are in the site's folder. From now on, this script and the pods find these names, and the cluster's own."""
    namespaces.require_own("--net", "--mount", "--pid", "--uts")
    work = site.folder / "kubernetes"
    work.mkdir()
    processes.shell(f"cd {shlex.quote(str(work))}\n{_MOUNTS}\n{_NETWORK}")
    config = work / "admin.conf"
    os.environ["KUBECONFIG"] = str(config)
    _start_api(site, work)
    _start_runtime(site, work)
    hosts = "".join(f"{address} {name}\n" for name, addresses in names.items() for address in addresses)
    (work / "Corefile").write_text(f"""
        . {{\nbind {_DNS}\nhosts /dev/null {{\n{hosts}fallthrough\n}}\nkubernetes cluster.local {{\nkubeconfig {config}\n}}\n}}""")
    site.start("coredns", "coredns", "-conf", f"{work}/Corefile")
    common = [f"--kubeconfig={config}", "--leader-elect=false", "--secure-port=0"]
    site.start("controllers", "kube-controller-manager", *common, f"--service-account-private-key-file={work}/api.key", f"--root-ca-file={work}/api.crt")
    site.start("scheduler", "kube-scheduler", *common)
    (work / "kubelet.json").write_text(json.dumps(_KUBELET))
    site.start("kubelet", "kubelet", f"--config={work}/kubelet.json", f"--kubeconfig={config}", f"--root-dir={work}/kubelet",
               f"--cert-dir={work}/kubelet-certificates", f"--node-ip={_NODE}")
    wait_for("the node", lambda: kubectl("wait", "--for=condition=Ready", "node/node-1", "--timeout=1s"), interval=1, tolerated=Fault)


def import_image(site: Site, tag: str, config: Mapping[str, object], *layers: Sequence[str | Path]) -> None:
    """Each layer is the arguments with which tar finds its files."""
    archive = site.folder / "kubernetes/image.tar"
    digests = []
    with tarfile.open(archive, "w") as image:
        for number, arguments in enumerate(layers):
            layer = archive.with_name("layer.tar")
            subprocess.run(["tar", "--numeric-owner", "-cf", layer, *arguments], check=True)
            with layer.open("rb") as file:
                digests.append(f"sha256:{hashlib.file_digest(file, 'sha256').hexdigest()}")
            image.add(layer, f"{number}.tar")
            layer.unlink()
        files = {"config.json": {"architecture": "amd64", "os": "linux", "config": config, "rootfs": {"type": "layers", "diff_ids": digests}},
                 "manifest.json": [{"Config": "config.json", "RepoTags": [tag], "Layers": [f"{number}.tar" for number in range(len(layers))]}]}
        for name, content in files.items():
            entry, data = tarfile.TarInfo(name), json.dumps(content).encode()
            entry.size = len(data)
            image.addfile(entry, io.BytesIO(data))
    subprocess.run(["ctr", "-n", "k8s.io", "images", "import", archive], check=True, stdout=subprocess.DEVNULL)
    archive.unlink()


def add_volume(site: Site, name: str, size: str) -> None:
    """Offers a folder to claims without a storage class."""
    folder = site.folder / "kubernetes" / name
    folder.mkdir()
    here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
    spec = {"capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"], "local": {"path": str(folder)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}}}
    kubectl("apply", "-f", "-", given=json.dumps({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}))


def kill_pod(pod: Any) -> None:
    """The pod vanishes, and its process gets no warning."""
    container = pod["status"]["containerStatuses"][0]["containerID"].removeprefix("containerd://")
    signal = ["ctr", "-n", "k8s.io", "tasks", "kill", "--all", "--signal"]
    subprocess.run([*signal, "SIGSTOP", container], check=True)
    kubectl("-n", pod["metadata"]["namespace"], "delete", "pod", pod["metadata"]["name"], "--force", "--grace-period=0")
    subprocess.run([*signal, "SIGKILL", container], capture_output=True)


def _start_api(site: Site, work: Path) -> None:
    token = secrets.token_hex(16)
    (work / "tokens.csv").write_text(f"{token},admin,1,system:masters\n")
    certificates.issue(work / "api", "api", f"IP:{_API}", f"IP:{_API_SERVICE}", algorithm="rsa")
    kubectl("config", "set-cluster", "test", f"--server=https://{_API}", f"--certificate-authority={work}/api.crt")
    kubectl("config", "set-credentials", "admin", f"--token={token}")
    kubectl("config", "set-context", "test", "--cluster=test", "--user=admin")
    kubectl("config", "use-context", "test")
    site.start("etcd", "etcd", "--data-dir", f"{work}/etcd", "--unsafe-no-fsync")

    # On all addresses, so that pods reach it at that of its service.
    site.start("api-server", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--secure-port=443", f"--advertise-address={_API}",
               "--service-cluster-ip-range=10.96.0.0/24", f"--token-auth-file={work}/tokens.csv", "--authorization-mode=RBAC",
               f"--tls-cert-file={work}/api.crt", f"--tls-private-key-file={work}/api.key", "--service-account-issuer=test",
               f"--service-account-key-file={work}/api.key", f"--service-account-signing-key-file={work}/api.key",
               "--kubelet-preferred-address-types=InternalIP", f"--cert-dir={work}/api-certificates")
    wait_for("the API server", lambda: kubectl("get", "--raw", "/readyz"), interval=1, tolerated=Fault)


def _start_runtime(site: Site, work: Path) -> None:
    debian = TOOLS / "debian"
    libraries = next(debian.glob("usr/lib/*-linux-gnu"))
    site.write("kubernetes/crun", f'#!/bin/sh\nLD_LIBRARY_PATH={libraries} exec {debian}/usr/bin/crun --cgroup-manager=disabled "$@"\n', 0o755)
    addresses = {"type": "host-local", "dataDir": "/run/pod-addresses", "routes": [{"dst": "0.0.0.0/0"}],
                 "ranges": [[{"subnet": POD_NETWORK, "rangeStart": POD_ADDRESSES[0], "rangeEnd": POD_ADDRESSES[-1]}]]}
    bridge = {"type": "bridge", "bridge": "cni0", "isGateway": True, "ipam": addresses}
    site.write("kubernetes/cni/pods.conflist", json.dumps({"cniVersion": "1.0.0", "name": "pods", "plugins": [bridge]}))
    (work / "containerd.toml").write_text(f"""
        version = 2
        root = "{work}/containerd"
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "{_PAUSE}"
        disable_cgroup = true
        disable_apparmor = true
        restrict_oom_score_adj = true
        disable_hugetlb_controller = true
        cni = {{ bin_dir = "{debian}/usr/lib/cni", conf_dir = "{work}/cni" }}
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
        runtime_type = "io.containerd.runc.v2"
        options = {{ BinaryName = "{work}/crun", NoNewKeyring = true }}""")
    site.start("containerd", "containerd", "-c", f"{work}/containerd.toml")
    wait_for("containerd", Path("/run/containerd/containerd.sock").exists)
    import_image(site, _PAUSE, {"Entrypoint": ["/bin/busybox", "sleep", "2147483647"]}, ["-C", debian, "bin/busybox"])
