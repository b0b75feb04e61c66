# Three hosts of one vote each and a QDevice with two. Its server runs in a guest of host2, and host3 sleeps.
# host2's window closes. The rule of that guest allows its shutdown, but the votes of the QDevice are needed.
# spot does not know where the server runs, so it interrupts no guest.
# At eight the owner says where it is (`qnetd: 105`). host2 stays on for it.
home: reference
hosts:
  - { name: host1, votes: 1 }
qdevice: { algorithm: lms, votes: 2, server: 10.0.0.9, server_in: 105 }
guests:
  - { vmid: 105, kind: vm, name: qnetd, host: host2, memory_mib: 512, tags: [qnetd], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: qnetd }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", policy: { quorum: { qnetd: 105 } } }
ends: Tue 07:00
expect:
  - { running: { 105: host2 }, at_most: { seconds_without_quorum: 0 } }
  - { from: "Mon 08:15", on: [host2] }
  - { at: "Mon 19:00", shown: [guest_stays], of: [host2] }
  - { warned: [stays_on], of: [host2] }
