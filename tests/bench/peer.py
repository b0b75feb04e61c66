#!/usr/bin/env python3
"""What ProxLB, a load balancer for the same clusters, and spot each ask of a cluster and of their
own host. Both look at the same simulated cluster, one after the other, each as a service that
changes nothing. ProxLB's first plan is the end of its first pass; spot's is the moment when it
could act on one; both times are medians of starts one after another, for ProxLB's is mostly work of the
processor. Requests and CPU time of the start are counted until the requests have settled, because
spot goes on reading after its first plan. Ends standard output with one line of JSON; ratios are
ProxLB's figure by spot's.
"""

import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).absolute()
# With SPOT, that program is measured and nothing is built.
SPOT = Path(os.environ.get("SPOT", TARGET / "measured/spot")).absolute()
PYTHON = TARGET / "proxlb/bin/python"
PROXLB = "2.3.0"
SECRET = "00000000-0000-0000-0000-000000000000"
PATIENCE = 180
STARTS = 5
# The requests of a start have settled when none has come for this many seconds.
SETTLED = 15
# Then spot has a turn each 30 s, and asks for this once in each.
WATCHED = 60
ONCE_A_TURN = '"path":"/cluster/resources"'


def world(hosts, guests):
    """The first host is quorate alone. Every other guest is a container."""
    lines = ["cluster: peers", "hosts:"]
    for host in range(1, hosts + 1):
        votes = hosts if host == 1 else 1
        mac = f"a8:a1:59:00:00:{host:02x}"
        lines.append(f'  - {{ name: host{host}, votes: {votes}, mac: "{mac}", memory_gib: 64 }}')
    lines += ["storages:", "  - { name: nas, shared: true, kind: nfs }", "guests:"]
    for guest in range(guests):
        kind = "ct" if guest % 2 else "vm"
        lines.append(
            f"  - {{ vmid: {100 + guest}, kind: {kind}, name: guest{guest}, pool: home, "
            f"host: host{guest % hosts + 1}, memory_mib: 1024, disks: [{{ storage: nas }}] }}"
        )
    return "\n".join(lines) + "\n"


def policy(hosts):
    lines = ["timezone: Europe/Berlin", "hosts:", "  host1: { tier: low }"]
    for host in range(2, hosts + 1):
        lines.append(f'  host{host}: {{ tier: high, mac: "a8:a1:59:00:00:{host:02x}" }}')
    return "\n".join(lines) + "\n"


class Program:
    """A program that runs, and what it wrote."""

    def __init__(self, folder, name, *command):
        self.written = folder / f"{name}.log"
        self.began = time.monotonic()
        with self.written.open("wb") as log:
            self.process = subprocess.Popen(
                [str(part) for part in command], cwd=folder, stdin=subprocess.DEVNULL, stdout=log,
                stderr=subprocess.STDOUT, env={**os.environ, "SPOT_TOKEN": SECRET})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait()

    def says(self, text, times=1):
        """Waits until it has written `text` so many times."""
        until = time.monotonic() + PATIENCE
        while self.written.read_text().count(text) < times:
            if self.process.poll() is not None or time.monotonic() > until:
                sys.exit(f"no {text!r} in:\n{self.written.read_text()}")
            time.sleep(0.01)

    def cpu(self):
        """Seconds of CPU time, of the program and the system for it."""
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(hosts, guests, name, later=True):
    with tempfile.TemporaryDirectory() as folder:
        folder = Path(folder)
        (folder / "world.yaml").write_text(world(hosts, guests))
        (folder / "policies").mkdir()
        (folder / "policies/home.yaml").write_text(policy(hosts))
        requests = folder / "requests"
        with Program(folder, "cluster", SPOT, "simulate", "--world", "world.yaml", "--requests",
                     requests, "--listen", "127.0.0.1:0", "--magic", "127.0.0.1:0") as cluster:
            cluster.says("serving until")
            return {"spot": spot, "proxlb": proxlb}[name](
                folder, cluster.written.read_text(), hosts, requests, later)


def figures(program, requests):
    lines = requests.read_text().splitlines()
    return {
        "seconds": time.monotonic() - program.began, "cpu": program.cpu(), "requests": len(lines),
        "turns": sum(ONCE_A_TURN in line for line in lines),
        "paths": {json.loads(line)["path"] for line in lines},
    }


def settled(program, requests):
    """The figures once the burst of requests at the start has ended."""
    until = time.monotonic() + PATIENCE
    size, since = -1, 0
    while time.monotonic() < until:
        if requests.stat().st_size != size:
            size, since = requests.stat().st_size, time.monotonic()
        elif time.monotonic() - since >= SETTLED:
            return figures(program, requests)
        time.sleep(0.1)
    sys.exit(f"the requests have not settled within {PATIENCE} s")


def result(before, after, passes):
    # On a busy machine, a pause within the start can look like its end.
    if late := after["paths"] - before["paths"]:
        sys.exit(f"the start had not settled: {sorted(late)} came later")
    return {
        "start_requests": before["requests"],
        "start_cpu_seconds": round(before["cpu"], 2),
        "later_requests": (after["requests"] - before["requests"]) / passes,
        "later_cpu_seconds": round((after["cpu"] - before["cpu"]) / passes, 3),
    }


def spot(folder, served, hosts, requests, later):
    config = re.search(r"^hosts:.*?^$", served, re.M | re.S).group()
    (folder / "spot.yaml").write_text(config.replace("mode: act", "mode: dry-run"))
    with Program(folder, "spot", SPOT, "run", "--config", "spot.yaml") as program:
        program.says(" is ready", hosts)
        if not later:
            return figures(program, requests)
        before = settled(program, requests)
        time.sleep(WATCHED)
        after = settled(program, requests)
        return result(before, after, after["turns"] - before["turns"])


def proxlb(folder, served, _hosts, requests, later):
    address = re.search(r"^host1 +https://(\S+)", served, re.M).group(1)
    # JSON is YAML. A minute is its shortest interval.
    (folder / "proxlb.yaml").write_text(json.dumps({
        "proxmox_api": {
            "hosts": [address], "user": "root@pam", "token_id": "full", "token_secret": SECRET,
            "ssl_verification": False, "timeout": 10,
        },
        "balancing": {"enable": True, "balance_types": ["vm", "ct"]},
        "service": {"daemon": True, "schedule": {"interval": 1, "format": "minutes"}},
    }))
    command = [PYTHON, "-m", "proxlb", "--config", "proxlb.yaml", "--dry-run"]
    with Program(folder, "proxlb", *command) as program:
        program.says("Next run in")
        if not later:
            return figures(program, requests)
        before = settled(program, requests)
        program.says("Next run in", 2)
        return result(before, figures(program, requests), 1)


def prepare():
    """Both programs; what they print goes to standard error."""
    def run(*command):
        subprocess.run([str(part) for part in command], cwd=ROOT, stdout=sys.stderr, check=True)

    if "SPOT" not in os.environ:
        run("cargo", "build", "--locked", "--package", "spot", "--profile", "measured")
    if not PYTHON.exists():
        run(sys.executable, "-m", "venv", PYTHON.parents[1])
    run(PYTHON, "-m", "pip", "install", "--quiet", f"proxlb=={PROXLB}")
    # A first start reads all of it from the disk, which is not what is measured.
    run(PYTHON, "-m", "proxlb", "--version")


def start(size, name):
    """Seconds until the first plan."""
    starts = [measure(*size, name, later=False)["seconds"] for _ in range(STARTS)]
    return {"first_seconds": round(statistics.median(starts), 2)}


def compare(size, started):
    hosts, guests = size
    ours, theirs = (measure(*size, name) | started[name] for name in ("spot", "proxlb"))
    # A turn may take less CPU time than the system counts.
    ratios = {key: round(theirs[key] / ours[key], 1) if ours[key] else None for key in ours}
    return f"{hosts}_hosts_{guests}_guests", {"spot": ours, "proxlb": theirs, "ratios": ratios}


def main():
    prepare()
    sizes = [(3, 5), (8, 100)]
    started = [{name: start(size, name) for name in ("spot", "proxlb")} for size in sizes]
    # Side by side: nearly all the time is waiting.
    with ThreadPoolExecutor() as both:
        compared = dict(both.map(compare, sizes, started))
    print(json.dumps({"bench": "peer", "proxlb": PROXLB, **compared}, separators=(",", ":")))


main()
