# The network card of host2 was exchanged, and the policy still has the address of the old one.
# host2 does not wake at eight. spot tries a few times, and the owner is notified, but not repeatedly.
# At a quarter to one he switches host2 on by its button.
# A host that does not wake by packet is not powered off either: it stays on after its window, and the owner is
# notified.
home: reference
hosts:
  - { name: host2, state: off, mac: "a8:a1:59:00:00:99" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 12:45", press: host2 }
ends: Tue 07:30
expect:
  - { at: "Mon 10:00", off: [host2], told: [host2] }
  - { from: "Mon 07:30", until: "Mon 12:40", at_most: { notices: 4 } }
  - { from: "Mon 13:10", on: [host2] }
  - { at: "Mon 19:00", told: [host2] }
