# On Wednesday host2 checks its disks, and its boot takes 15 minutes longer. The packet woke it, though late. So it
# sleeps in the evening as usual.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Tue 07:30
events:
  - { at: "Wed 07:00", boot_slow: { host: host2, by: 14m } }
ends: Wed 20:00
expect:
  - { from: "Wed 08:35", until: "Wed 17:55", running: { 130: host2 } }
  - { at: "Wed 18:45", off: [host2] }
