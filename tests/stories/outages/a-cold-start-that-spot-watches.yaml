# The battery runs low, and upsmon shuts the hosts down. spot has a battery of its own, and keeps running.
# The router and the NUT server are guests, so there is no time and no reading without quorum.
# The last reading of the UPS must not keep host2 and its guests off.
home: stock
guests:
  - { vmid: 110, kind: ct, name: nut, host: host2, disks: [{ storage: local-lvm, gib: 2 }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: outage, hosts: [host2, host3], rest_when: { is: "mains = battery", for: 5m } }
    - { name: builds, rest_when: { is: "mains = battery", for: 2m, guests: { tag: build } } }
begins: Tue 02:30
events:
  - { at: "Tue 03:00", signal: { mains: battery } }
  - { at: "Tue 03:20", press: host2 }
  - { at: "Tue 03:20:10", signal: { mains: null } }
  - { at: "Tue 03:23", press: host1 }
  - { at: "Tue 03:26", cut: host1 }
  - { at: "Tue 03:26", cut: host2 }
  - { at: "Tue 03:26", cut: host3 }
  - { at: "Tue 03:26", clock_state: unsynchronised }
  - { at: "Tue 04:00", mains_back: host1 }
  - { at: "Tue 04:00", mains_back: host2 }
  - { at: "Tue 04:00", mains_back: host3 }
ends: Tue 04:20
expect:
  - { from: "Tue 04:15", on: [host1, host2], running: [100, 101, 102, 103, 110] }
