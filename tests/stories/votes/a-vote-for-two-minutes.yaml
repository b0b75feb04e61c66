# host3 was switched on by its button, which moves no guests there. host2 reboots for two minutes.
home: equals
hosts:
  - { name: host3, state: off }
guests:
  - { vmid: 101, host: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host3, host1] }
  policies:
    - { name: week, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Sat 09:30
events:
  - { at: "Sat 10:00", press: host3 }
  - { at: "Sat 11:00", press: host2 }
  - { at: "Sat 11:01", press: host2 }
ends: Sat 17:30
expect:
  - { at_most: { moves: 0 } }
  - { warned: [goes_off], of: [host3] }
