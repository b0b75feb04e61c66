# The large VM fits on host1 once it uses less memory, so host3 could sleep. Nobody has scheduled that, so it waits for
# the film.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, host: host3, memory_mib: 20480, disks: [{ storage: nas }] }
  - { vmid: 130, kind: ct, name: jellyfin, host: host3, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, otherwise: shutdown }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "12:00", to: "20:10" }] }
begins: Fri 20:00
events:
  - { at: "Fri 20:40", load: { guest: 130, cpu: 45% } }
  - { at: "Fri 20:50", load: { guest: 401, memory: 20% } }
  - { at: "Fri 22:00", load: { guest: 130, cpu: 1% } }
ends: Fri 22:40
expect:
  - { until: "Fri 22:19", running: [130] }
  - { from: "Fri 22:28", off: [host3], running: { 401: host1 } }
