# spot has given up on the power-off of host3. The owner removes the cause, and turns it off.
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
  - { at: "Sat 16:01:30", start_guest: 311 }
  - { at: "Sat 16:10", stop_guest: 311 }
  - { at: "Sat 16:41:30", start_guest: 311 }
  - { at: "Sat 16:50", stop_guest: 311 }
  - { at: "Sat 17:21:30", start_guest: 311 }
  - { at: "Sat 17:30", stop_guest: 311 }
  - { at: "Sat 19:00", down: host3 }
ends: Sat 19:30
expect:
  - { at: "Sat 18:55", running: [310], warned: [sleep_undone], of: [host3] }
  - { at: "Sat 19:10", off: [host3] }
