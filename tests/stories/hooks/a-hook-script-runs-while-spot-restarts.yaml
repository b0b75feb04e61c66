# spot is down while the VM stops and its hook script starts the container. It still recognises that start.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on, snippets: ["local:snippets/card"] }]
guests:
  - { vmid: 310, kind: vm, name: render, host: host3, hostpci: ["0000:03:00.0"], shutdown_seconds: 40, config: { hookscript: "local:snippets/card" } }
  - { vmid: 311, kind: ct, name: models, host: host3, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [310, 311] }, otherwise: shutdown }]
  policies: [{ name: weekend, hosts: [host3], run: [{ from: "Sat,Sun 10:00", for: 6h }] }]
begins: Sat 11:30
events:
  - { at: "Sat 16:00:30", service_down: 1m }
  - { at: "Sat 16:00:44", start_guest: 311 }
ends: Sun 10:30
expect:
  - { from: "Sat 16:01", until: "Sun 09:50", stopped: [310], at_most: { starts: 0 } }
  - { from: "Sat 16:00", until: "Sat 16:10", at_most: { shutdowns: 3 } }
  - { at: "Sat 16:10", off: [host3] }
  - { at: "Sun 10:15", running: [310], stopped: [311] }
