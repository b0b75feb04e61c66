# Two name servers stay on different hosts (`apart`): one runs on host2, the other on host3.
# Both windows close at six, and only host1 is left. One of them moves there, and the other keeps the cheaper host2 on.
# At eight the owner shuts both down, and both hosts sleep.
home: reference
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 211, kind: vm, name: ns1, host: host2, memory_mib: 1024, tags: [dns], disks: [{ storage: nas }] }
  - { vmid: 212, kind: vm, name: ns2, host: host3, memory_mib: 1024, tags: [dns], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: dns }, prefer: [host2, host3, host1], apart: dns }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 10h }] }
  migrations: { per_host: 2 }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", stop_guest: 211 }
  - { at: "Mon 20:00", stop_guest: 212 }
ends: Mon 22:00
expect:
  - { from: "Mon 07:30", until: "Mon 19:59", running: [211, 212] }
  - { from: "Mon 08:15", until: "Mon 17:55", running: { 211: host2, 212: host3 } }
  - { at: "Mon 19:15", on: [host2], off: [host3], running: { 211: host2, 212: host1 } }
  - { at: "Mon 21:30", off: [host2, host3] }
