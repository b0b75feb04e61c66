# After a repair anna starts a guest in PVE, and has forgotten the drain. spot stops it and tells her why, once for each
# drain.
home: stock
hosts:
  - { name: host1, votes: 3 }
guests: [{ vmid: 104, kind: ct, name: wiki, host: host2, disks: [{ storage: local-lvm }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 110 }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: usual, hosts: [host2], run: [{ from: "16:00", to: "23:00" }] }
begins: Mon 13:00
events:
  - { at: "Mon 18:00", drain: host2, by: anna, yes: true }
  - { at: "Mon 20:15", start_guest: 103 }
  - { at: "Mon 20:45", start_guest: 103 }
  - { at: "Mon 21:00", start_guest: 104 }
  - { at: "Mon 21:30", undrain: host2, by: anna }
  - { at: "Mon 22:00", drain: host2, by: anna, yes: true }
  - { at: "Mon 22:20", start_guest: 103 }
ends: Mon 22:40
expect:
  - { from: "Mon 20:15", until: "Mon 21:30", warned_of: [103] }
  - { from: "Mon 18:00", until: "Mon 22:19", at_most: { notices: 1 } }
  - { at: "Mon 21:55", running: { 103: host2 } }
  - { from: "Mon 22:20", warned: [started_in_drain], of: [103] }
