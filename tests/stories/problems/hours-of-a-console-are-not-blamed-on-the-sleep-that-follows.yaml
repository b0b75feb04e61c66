# A console keeps host2 on for just under six hours. The minutes in which it then goes off cause no
# warning.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, memory_mib: 12288, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "Mon 08:00", for: 4h }] }
begins: Mon 08:30
events:
  - { at: "Mon 11:00", task: { host: host2, kind: vncshell, for: 449m } }
ends: Mon 19:30
expect:
  - { at: "Mon 18:15", on: [host2] }
  - { at: "Mon 19:15", off: [host2] }
  - { from: "Mon 13:00", at_most: { notices: 0 } }
