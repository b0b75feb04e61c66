# The ACME certificate of host2 is due. host2 is on until PVE has renewed it, and stays off the next night.
home: reference
hosts: [{ name: host2, certificate: { ends_in_days: 25, acme: true } }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 20 * * Sat", for: 2h }] }
begins: Sat 21:30
ends: Mon 01:30
expect:
  - { at: "Sun 01:00", on: [host2] }
  - { from: "Sun 06:25", until: "Mon 01:30", off: [host2] }
