# host3 cannot go off in an outage, because its VM has no room elsewhere. When the mains are back, host2 replaces it.
home: reference
hosts: [{ name: host1, memory_gib: 16 }, { name: host2, state: on, memory_gib: 32 }, { name: host3, state: on, memory_gib: 64 }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host3, memory_mib: 20480, disks: [{ storage: nas, gib: 8 }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: am, hosts: [host2], run: [{ from: "0 8 * * *", for: 4h }] }
    - { name: ups, hosts: [host2, host3], rest_when: { is: "mains = battery", for: 5m } }
begins: Mon 07:30
events:
  - { at: "Mon 17:50", signal: { mains: battery } }
  - { at: "Mon 18:50", signal: { mains: online } }
ends: Tue 07:00
expect:
  - { from: "Mon 20:00", until: "Tue 07:00", off: [host3] }
  - { warned: [outage_held], of: [host3] }
