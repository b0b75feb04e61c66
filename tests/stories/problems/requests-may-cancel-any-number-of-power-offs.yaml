# Three times the owner asks for host3 just as its VM shuts down. That is no loop, so host3 sleeps after the last request.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 310, kind: vm, name: render, host: host3, onboot: true, shutdown_seconds: 170 }
  - { vmid: 311, kind: ct, name: models, host: host3, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [310, 311] }, otherwise: shutdown }]
  policies: [{ name: days, hosts: [host3], run: [{ from: "15:00", for: 1h }] }]
begins: Sat 14:30
events:
  - { at: "Sat 16:01", up: host3, for: 1h }
  - { at: "Sat 17:02", up: host3, for: 1h }
  - { at: "Sat 18:03", up: host3, for: 1h }
ends: Sat 19:30
expect:
  - { at: "Sat 18:30", running: [310] }
  - { at: "Sat 19:15", off: [host3] }
