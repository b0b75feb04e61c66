# On battery host3 goes off after five minutes, and host2 below 60 %. Anna's lease keeps it on until the charge is below
# 40 %; she is told. A `spot up` is refused then. With the mains her lease goes on, until its own end.
home: reference
guests:
  - { vmid: 150, kind: vm, name: render, host: host3, memory_mib: 8192, state: stopped, onboot: true, disks: [{ storage: nas }] }
settings: { signals: { mains: online, charge: 100 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [150] }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 4h }] }
    - { name: first, hosts: [host3], rest_when: { is: "mains = battery", for: 5m } }
    - { name: second, hosts: [host2], rest_when: "charge < 60" }
    - { name: third, hosts: [host2, host3], rest_when: { is: "charge < 40", over_leases: true } }
begins: Mon 07:30
events:
  - { at: "Mon 09:00", up: host2, until: "Mon 15:00", by: anna }
  - { at: "Mon 10:00", signal: { mains: battery, charge: 90 } }
  - { at: "Mon 10:20", signal: { charge: 55 } }
  - { at: "Mon 10:40", signal: { charge: 35 } }
  - { at: "Mon 10:50", up: host3, for: 3h, by: ben, yes: true }
  - { at: "Mon 11:00", signal: { mains: online, charge: 70 } }
ends: Mon 16:00
expect:
  - { from: "Mon 08:15", until: "Mon 10:04", running: { 150: host3 } }
  - { from: "Mon 10:15", until: "Mon 11:10", off: [host3] }
  - { from: "Mon 08:00", until: "Mon 10:39", on: [host2] }
  - { from: "Mon 10:50", until: "Mon 11:10", off: [host2] }
  - { at: "Mon 10:55", shown: [lease_suspended], of: [host2] }
  - { from: "Mon 11:25", until: "Mon 14:59", on: [host2] }
  - { at: "Mon 11:30", running: { 150: host3 } }
  - { from: "Mon 12:30", off: [host3] }
  - { from: "Mon 15:15", off: [host2] }
  - { warned: [lease_suspended], of: [host2] }
