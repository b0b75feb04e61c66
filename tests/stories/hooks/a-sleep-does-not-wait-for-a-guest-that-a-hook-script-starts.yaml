# The script is on a shared storage, and starts the container twelve seconds after the VM has stopped. The container's
# rule says `in_use: wait`, but its start is no use.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 310, kind: vm, name: render, host: host3, hostpci: ["0000:03:00.0"], shutdown_seconds: 40, config: { hookscript: "nas:snippets/card" } }
  - { vmid: 311, kind: ct, name: models, host: host3, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [310, 311] }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: weekend, hosts: [host3], run: [{ from: "Sat,Sun 10:00", for: 6h }] }]
begins: Sat 11:30
events: [{ at: "Sat 16:00:52", start_guest: 311 }]
ends: Sun 10:30
expect:
  - { from: "Sat 16:01", until: "Sun 09:50", stopped: [310], at_most: { starts: 0 } }
  - { from: "Sat 16:00", until: "Sat 16:10", at_most: { shutdowns: 3 } }
  - { at: "Sat 16:10", off: [host3] }
  - { at: "Sun 10:15", running: [310], stopped: [311] }
