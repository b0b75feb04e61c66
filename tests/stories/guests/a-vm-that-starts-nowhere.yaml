# A person has edited the configuration of the wiki VM, and since then it cannot start on any host.
# It runs until the window closes, and does not survive its move to host1.
# spot tries to start it there, and at most once more on host2. Then it stays where it is.
# The owner is notified.
home: reference
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, memory_mib: 2048, starts_on: [], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:55", dies_on_arrival: 201 }
ends: Wed 07:30
expect:
  - { at: "Mon 19:00", told: [201] }
  - { at: "Tue 12:00", told: [201] }
  - { at_most: { moves: 4 }, of: [201] }
  - { at: "Wed 07:00", off: [host2] }
