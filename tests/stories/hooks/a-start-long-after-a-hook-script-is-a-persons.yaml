# Another VM is still shutting down when the container is started, half a minute after the VM with the script stopped.
# So a person has started it, and host3 stays on.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on, snippets: ["local:snippets/card"] }]
guests:
  - { vmid: 310, kind: vm, name: render, host: host3, hostpci: ["0000:03:00.0"], shutdown_seconds: 40, config: { hookscript: "local:snippets/card" } }
  - { vmid: 311, kind: ct, name: models, host: host3, state: stopped }
  - { vmid: 312, kind: vm, name: build, host: host3, shutdown_seconds: 150 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [310, 311, 312] }, otherwise: shutdown }]
  policies: [{ name: weekend, hosts: [host3], run: [{ from: "Sat,Sun 10:00", for: 6h }] }]
begins: Sat 11:30
events: [{ at: "Sat 16:01:10", start_guest: 311 }]
ends: Sat 17:00
expect: [{ from: "Sat 16:02", on: [host3], running: [311] }]
