# A resilver keeps host2 on, until the UPS runs on battery.
home: reference
settings: { signals: { ups: online } }
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 5h }] }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Sat", for: 14h }] }
    - { name: outage, hosts: [host2], rest_when: "ups = battery" }
begins: Sat 21:30
events:
  - { at: "Sat 21:45", zpool: { host: host2, does: resilver } }
  - { at: "Sat 22:30", signal: { ups: battery } }
ends: Sat 22:50
expect:
  - { from: "Sat 21:30", until: "Sat 22:30", on: [host2] }
  - { at: "Sat 22:45", off: [host2] }
