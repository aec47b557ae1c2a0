"""Measures the CPU time and memory of a program and all its processes, with cgroup v1 (cpuacct, memory) or v2."""
import contextlib
import os
import pathlib
import re
import signal
import time

ROOT = pathlib.Path("/sys/fs/cgroup")


class Cgroup:
    def __init__(self, name: str):
        self.v1 = (ROOT / "cpuacct").is_dir()
        self.folders = [ROOT / kind / f"yardstick-{os.getpid()}-{name}" for kind in (("cpuacct", "memory") if self.v1 else ("",))]
        for folder in self.folders:
            folder.mkdir()

    def enter(self) -> None:
        for folder in self.folders:
            (folder / "cgroup.procs").write_text(str(os.getpid()))

    def limit(self, octets: int) -> None:
        (self.folders[-1] / ("memory.limit_in_bytes" if self.v1 else "memory.max")).write_text(str(octets))

    def pids(self) -> list[int]:
        return [int(pid) for pid in (self.folders[0] / "cgroup.procs").read_text().split()]

    def cpu_us(self) -> float:
        if self.v1:
            return int((self.folders[0] / "cpuacct.usage").read_text()) / 1000
        return int(re.search(r"usage_usec (\d+)", (self.folders[0] / "cpu.stat").read_text())[1])

    def rss(self) -> int:
        return int(re.search(r"^total_rss (\d+)" if self.v1 else r"^anon (\d+)", (self.folders[-1] / "memory.stat").read_text(), re.M)[1])

    def total(self) -> int:
        """Includes the kernel's memory for sockets and files."""
        return int((self.folders[-1] / ("memory.usage_in_bytes" if self.v1 else "memory.current")).read_text())

    def close(self) -> None:
        while pids := self.pids():
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            time.sleep(0.05)
        for folder in self.folders:
            with contextlib.suppress(OSError):
                folder.rmdir()
