# A guest that a person brought up is waited for long after its lease, and is judged by the measures of its rule.
home: pair
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, lease: 30m }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: { traffic: 20 kB/s, cpu: ignore } }
begins: Fri 11:55
events:
  - { at: "Fri 12:00", up: 103 }
  - { at: "Fri 12:10", load: { guest: 103, network: 40 kB/s } }
  - { at: "Fri 19:30", load: { guest: 103, network: 0 kB/s, cpu: 50% } }
ends: Fri 20:00
expect:
  - { from: "Fri 12:05", until: "Fri 19:49", running: [103] }
  - { at_most: { notices: 1 } }
  - { from: "Fri 19:54", off: [host2] }
  - { warned: [goes_off], of: [host2] }
