# The office VM runs only on host2 (`otherwise: shutdown`), and is an HA resource too.
# The window of host2 closes.
# After a plain shutdown the HA manager would start the VM again, there or elsewhere.
# The VM runs on Tuesday inside the window and is not started on host1 at night.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office], ha: started, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 11:30
expect:
  - { at: "Mon 23:00", on: [host2], shown: [guest_stays], of: [host2] }
  - { at: "Tue 08:20", running: { 130: host2 } }
  - { warned: [stays_on], of: [host2] }
