# A guest is shut down over its lease while the UPS is on battery. The lease then keeps no empty host on, and goes on afterwards.
# In a second outage its owner starts it, and then it goes on.
home: reference
guests:
  - { vmid: 421, kind: vm, name: media, host: host3, state: stopped, disks: [{ storage: nas }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [421] }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: media, rest_when: { is: "mains = battery", for: 2m, over_leases: true, guests: { vmid: [421] } } }
begins: Mon 09:00
events:
  - { at: "Mon 09:10", up: 421, for: 8h, by: anna }
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 12:00", signal: { mains: online } }
  - { at: "Mon 13:00", signal: { mains: battery } }
  - { at: "Mon 13:10", start_guest: 421 }
ends: Mon 15:00
expect:
  - { at: "Mon 09:50", running: { 421: host3 } }
  - { from: "Mon 10:45", until: "Mon 12:00", off: [host3] }
  - { at: "Mon 12:30", running: { 421: host3 } }
  - { from: "Mon 13:15", running: { 421: host3 } }
  - { warned: [lease_suspended], of: [host3] }
