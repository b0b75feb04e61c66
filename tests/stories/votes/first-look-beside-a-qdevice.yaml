# Two hosts and a QDevice. spot starts on a Saturday, when host2 happens to be on. It reads the QDevice's vote a few
# seconds after its first look. Until then no guest moves to host2 for its vote.
home: pair
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  quorum: { qnetd: outside }
begins: Sat 10:30
ends: Sat 16:00
expect:
  - { from: "Sat 10:30", running: { 101: host1 } }
  - { from: "Sat 15:00", off: [host2] }
