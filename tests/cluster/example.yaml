# A disposable cluster for: tests/run cluster --file FILE --confirm CLUSTER_NAME

# All three nodes, by their names in PVE. `url` and `pins` are as in spot.yaml. `mac`, `wake` and
# `boot_within` are as in a policy.
hosts:
  pve1:
    url: https://192.0.2.11:8006
    pins: ["11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11"]
  pve2:
    url: https://192.0.2.12:8006
    pins: ["22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22:22"]
    mac: "a8:a1:59:00:00:02"
  pve3:
    url: https://192.0.2.13:8006
    pins: ["33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33:33"]
    wake: { by: [start-pve3] }

# This host is never powered off.
always_on: pve1

# `spot rights pve2 pve3` prints the commands that create the token. Its secret is in the variable
# `env`, or in a `file`, whose path is relative to this one.
token: { id: "spot@pve!spot", env: SPOT_TOKEN }

# The only guest: a running VM that can migrate live. It needs no operating system.
vm: 100

# `ways` and `wake_only` are optional, and are copied to spot.yaml; use absolute paths in them. A nested
# VM ignores Wake-on-LAN, so a program has to start it.
ways:
  start-pve3: { on: { run: [/usr/bin/virsh, start, pve3] } }
