# The mains fail while host2 is still shutting down. Its owner meant it to be off.
home: reference
guests: [{ vmid: 130, kind: vm, host: host2, shutdown_seconds: 170, disks: [{ storage: nas }] }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "23:00" }] }
    - { name: ups, hosts: [host2], rest_when: "mains = battery" }
begins: Mon 12:00
events:
  - { at: "Mon 13:00", press: host2 }
  - { at: "Mon 13:02", signal: { mains: battery } }
  - { at: "Mon 13:10", signal: { mains: online } }
ends: Mon 14:00
expect: [{ from: "Mon 13:06", off: [host2] }]
