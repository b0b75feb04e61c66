# Both hosts are of one tier, and one of them must carry the night. host3 draws less, so it stays on although its name
# comes later.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host2, memory_mib: 10240, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host3, memory_mib: 10240, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: { off: 2, idle: 90, busy: 200 } }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03", watts: { off: 2, idle: 35, busy: 90 } }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
ends: Wed 07:00
expect:
  - { from: "Mon 21:00", until: "Tue 07:30", on: [host3], off: [host2], running: [401, 402] }
  - { at: "Tue 09:00", running: { 401: host2, 402: host3 } }
  - { from: "Tue 21:00", on: [host3], off: [host2], running: [401, 402] }
