# When spot shuts the render VM down, its hook script starts the container that otherwise uses the graphics card.
# Nobody asked for that container, so spot stops it too, and host3 sleeps. On Sunday only the VM is started.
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
begins: Sat 10:30
events: [{ at: "Sat 16:00:44", start_guest: 311 }]
ends: Sun 10:30
expect:
  - { from: "Sat 16:00:50", until: "Sun 09:50", stopped: [310] }
  - { from: "Sat 16:05", until: "Sun 09:50", off: [host3] }
  - { from: "Sat 16:05", stopped: [311] }
  - { at: "Sun 10:15", running: [310] }
