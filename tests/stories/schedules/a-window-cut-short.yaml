# At 17:58 the policy's window, which was to close at 22:00, is cut to close at 18:00. A person in the office VM
# still has half an hour.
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
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 14h }] }
begins: Tue 07:30
events:
  - at: "Tue 17:58"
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
ends: Tue 20:00
expect:
  - { at: "Tue 18:05", shown: [notice], of: [host2] }
  - { from: "Tue 09:00", until: "Tue 18:25", running: { 130: host2 } }
  - { from: "Tue 18:50", off: [host2] }
