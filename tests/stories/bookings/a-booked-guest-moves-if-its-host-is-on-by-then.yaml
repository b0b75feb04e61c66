# A guest is booked for tomorrow's office hours. It spends the night on host2, which is off. By the time
# of the booking host2 is on again, so the guest moves to host3 as promised.
home: reference
guests: [{ vmid: 330, kind: vm, name: studio, host: host2, disks: [{ storage: nas }] }]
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
  - { at: "Mon 16:00", up: 330, from: "Tue 09:00", for: 1h, by: anna }
ends: Tue 09:30
expect:
  - { at: "Tue 09:15", running: { 330: host3 } }
