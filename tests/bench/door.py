#!/usr/bin/env python3
"""What a door at the address of a guest costs: how long a client's first packet takes to become a
wake-up packet, and the CPU time of listening beside 1 Gbit/s of other traffic.

The service, a simulated cluster and the clients run in network namespaces, so this needs root. The
other traffic is TCP in frames of 1,500 bytes, and crosses the bridge at which `spot` listens. The
kernel runs the filter in the time of the programs that send and receive, so their CPU time counts
too. `SPOT=PROGRAM` measures a program that is already built. Prints one line of JSON at the end.
"""

import contextlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROUNDS = int(os.environ.get("SPOT_ROUNDS", "5"))
TRAFFIC_SECONDS = 4
TOKEN = "11111111-2222-3333-4444-555555555555"
MAGIC = ("127.0.0.1", 18009)
WORLD = f"""
cluster: homelab
hosts:
  - {{ name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }}
  - {{ name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }}
guests: [{{ vmid: 160, kind: vm, name: jellyfin, host: host3, state: stopped }}]
tokens: [{{ id: 'spot@pve!spot', secret: {TOKEN} }}]
"""
POLICY = """
timezone: UTC
hosts: { host1: { tier: low }, host3: { tier: high, mac: 'a8:a1:59:00:00:03' } }
guests: [{ match: { any: true }, pinned: true, otherwise: shutdown }]
"""
DOOR = "doors: { films: { guest: 160, address: 10.77.0.60, mac: 'bc:24:11:00:00:a0', ports: 8096 } }\n"
# Both print the same monotonic clock. The client's first packet is its ARP request.
CLIENT = """import socket, time
client = socket.socket(); client.setblocking(False)
print(time.monotonic(), flush=True); client.connect_ex(("10.77.0.60", 8096)); input()"""
CARD = f"""import socket, time
card = socket.socket(type=socket.SOCK_DGRAM); card.bind({MAGIC}); card.settimeout(60)
print("ready", flush=True); card.recv(200); print(time.monotonic(), flush=True)"""


def namespace(machine):
    return f"spot-bench-{os.getpid()}-{machine}"


def ip(machine, words):
    subprocess.run(["ip", "-n", namespace(machine), *words.split()], check=True)


@contextlib.contextmanager
def running(machine, *command, **options):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    inside = ["ip", "netns", "exec", namespace(machine), *command]
    with subprocess.Popen(inside, text=True, **pipes, **options) as program:
        try:
            yield program
        finally:
            program.kill()


def lines_until(program, text):
    lines = []
    for line in program.stdout:
        lines.append(line)
        if text in line:
            return lines
    sys.exit(f"never said `{text}`, but:\n{''.join(lines)}")


@contextlib.contextmanager
def network():
    """`home` has the bridge, and `tv` and `nas` are at its ports."""
    with contextlib.ExitStack() as stack:
        for machine in ["home", "tv", "nas"]:
            subprocess.run(["ip", "netns", "add", namespace(machine)], check=True)
            stack.callback(subprocess.run, ["ip", "netns", "del", namespace(machine)])
            ip(machine, "link set lo up")
        ip("home", "link add vmbr0 up type bridge")
        ip("home", "addr add 10.77.0.11/24 dev vmbr0")
        for machine, address in [("tv", "10.77.0.40"), ("nas", "10.77.0.20")]:
            ip("home", f"link add p-{machine} type veth peer name eth0 netns {namespace(machine)}")
            ip("home", f"link set p-{machine} master vmbr0 up")
            ip(machine, "link set eth0 gso_max_segs 1 up")
            ip(machine, f"addr add {address}/24 dev eth0")
        yield


@contextlib.contextmanager
def standing_in(spot):
    """A new service, as soon as it answers at the address."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "policies").mkdir()
        (folder / "policies/home.yaml").write_text(POLICY)
        (folder / "world.yaml").write_text(WORLD)
        serve = "simulate --world world.yaml --listen 127.0.0.1:0 --magic 127.0.0.1:0".split()
        with running("home", spot, *serve, cwd=folder) as cluster:
            lines = lines_until(cluster, "serving until")
            lines = lines[lines.index("hosts:\n") :]
            lines = [line for line in lines[: lines.index("\n")] if not line.startswith("wake_only")]
            wake_only = f"wake_only: ['{MAGIC[0]}:{MAGIC[1]}']\n"
            (folder / "spot.yaml").write_text("".join(lines) + wake_only + DOOR)
            options = {"cwd": folder, "env": {**os.environ, "SPOT_TOKEN": TOKEN}}
            with running("home", spot, "--config", "spot.yaml", "run", **options) as service:
                lines_until(service, "door films now answers")
                yield service


def seconds_to_wake():
    ip("tv", "neigh flush all")
    with running("home", sys.executable, "-c", CARD) as card:
        lines_until(card, "ready")
        with running("tv", sys.executable, "-c", CLIENT) as client:
            return -float(client.stdout.readline()) + float(card.stdout.readline())


def cpu_seconds(program):
    return int(pathlib.Path(f"/proc/{program.pid}/schedstat").read_text().split()[0]) / 1e9


def traffic():
    """The CPU seconds of both ends for each gigabit, and the gigabits a second."""
    with running("nas", "iperf3", "--server", "--one-off", "--forceflush") as server:
        lines_until(server, "listening")
        send = f"iperf3 --client 10.77.0.20 --bitrate 1G --time {TRAFFIC_SECONDS} --json".split()
        with running("tv", *send) as client:
            end = json.load(client.stdout)["end"]
    percent, rate = end["cpu_utilization_percent"], end["sum_received"]["bits_per_second"] / 1e9
    return (percent["host_total"] + percent["remote_total"]) / 100 / rate, rate


def built():
    build = "cargo build --locked --package spot --profile measured"
    subprocess.run(build.split(), cwd=ROOT, check=True)
    return ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "measured/spot"


def main():
    subprocess.run(["bash", ROOT / "tests/install-tools", "traffic"], check=True)
    spot = pathlib.Path(os.environ.get("SPOT") or built()).resolve()
    waits, added, own, rates = [], [], [], []
    with network():
        for _ in range(ROUNDS):
            without, _ = traffic()
            with standing_in(spot) as service:
                began, used = time.monotonic(), cpu_seconds(service)
                beside, rate = traffic()
                own.append((cpu_seconds(service) - used) / (time.monotonic() - began))
                waits.append(seconds_to_wake())
            added.append(beside - without)
            rates.append(rate)
            print(f"{waits[-1]:.3f} s; {without:.1%} of a core without the door, {beside:.1%} with it")
    figures = {
        "bench": "door",
        "seconds_to_wake": round(statistics.median(waits), 3),
        "seconds_to_wake_most": round(max(waits), 3),
        "gigabits_a_second": round(statistics.median(rates), 2),
        "kernel_percent_of_a_core": round(100 * statistics.median(added), 1),
        "service_percent_of_a_core": round(100 * statistics.median(own), 2),
    }
    print(json.dumps(figures, separators=(",", ":")))


main()
