# upsmon shuts host1 down, and the quorum goes with it. The mains return before the UPS switches its outlets off.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01" }]
guests: [{ vmid: 131, kind: vm, host: host1, onboot: true, shutdown_seconds: 60, disks: [{ storage: nas }] }]
settings: { here: outside, signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "23:00" }] }
    - { name: ups, hosts: [host3], rest_when: "mains = battery" }
begins: Mon 12:00
events:
  - { at: "Mon 13:00", signal: { mains: battery } }
  - { at: "Mon 13:10", press: host1 }
  - { at: "Mon 13:20", signal: { mains: online } }
ends: Mon 13:45
expect:
  - { from: "Mon 13:14", until: "Mon 13:19", off: [host1] }
  - { from: "Mon 13:28", on: [host1], running: [100] }
  - { warned: [no_quorum] }
