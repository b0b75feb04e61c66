# host2 is too small for the VM that host3 carries at night. host3 has to stay on, so it takes the vote and host2 sleeps.
home: equals
guests:
  - { vmid: 401, kind: vm, name: archive, host: host3, memory_mib: 40960, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
begins: Mon 12:00
ends: Mon 16:00
expect:
  - { from: "Mon 14:30", on: [host3], off: [host2], running: { 401: host3 } }
  - { at_most: { seconds_without_quorum: 0 } }
