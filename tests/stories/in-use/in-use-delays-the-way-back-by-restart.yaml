# The container prefers host2, but is in use on host1 when the window opens. It is restarted there only when it is quiet,
# without any `in_use` in its rule.
home: pair
guests:
  - { vmid: 103, kind: ct, name: music, host: host1, memory_mib: 512, disks: [{ storage: nas }] }
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: music }, prefer: [host2, host1], restart: true }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 16:30
events:
  - { at: "Fri 16:40", load: { guest: 103, cpu: 30% } }
  - { at: "Fri 17:30", load: { guest: 103, cpu: 1% } }
ends: Fri 18:00
expect:
  - { until: "Fri 17:49", running: { 103: host1 } }
  - { from: "Fri 17:55", running: { 103: host2 } }
