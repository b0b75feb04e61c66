# Container 201 is on the bridge vmbr1, which host1 lacks. It is not interrupted, and host2 stays on.
# The owner adds the bridge, the container moves, and host2 sleeps.
home: reference
hosts: [{ name: host2, state: on, bridges: [vmbr1] }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
    config: { net0: "name=eth0,bridge=vmbr1" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1], restart: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 19:00", add_bridge: { host: host1, bridge: vmbr1 } }
ends: Mon 20:00
expect:
  - { until: "Mon 19:00", running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Mon 19:55", running: { 201: host1 }, off: [host2] }
