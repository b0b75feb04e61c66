# A stopped guest on host2 waits for host3 to boot. A down of host2 would leave it there, so it needs
# a confirmation, which ben does not give.
home: reference
guests: [{ vmid: 330, kind: vm, name: studio, host: host2, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: 330 }, prefer: [host3, host2], otherwise: shutdown }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }]
begins: Mon 13:30
events:
  - { at: "Mon 16:00", up: 330, for: 1h, by: anna }
  - { at: "Mon 16:01", down: host2, by: ben }
ends: Mon 16:30
expect:
  - { from: "Mon 16:10", running: { 330: host3 }, on: [host2] }
