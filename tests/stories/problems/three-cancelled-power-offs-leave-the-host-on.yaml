# Whenever the VM shuts down, some program runs the container for a few minutes. That cancels the power-off, and spot
# starts the VM again. After the third time it warns, and leaves host3 on until its next window ends, even if restarted.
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
  - { at: "Sat 22:00", service_down: 1m }
ends: Sun 16:30
expect:
  - { from: "Sat 17:30", until: "Sun 15:59", on: [host3], running: [310], at_most: { notices: 1 } }
  - { warned: [sleep_undone], of: [host3] }
  - { at: "Sun 16:15", off: [host3] }
