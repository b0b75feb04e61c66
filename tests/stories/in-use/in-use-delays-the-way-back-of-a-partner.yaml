# The VM could return to host2 live, but the HA manager would restart the container that it keeps beside it. Both wait
# until that container is quiet.
home: reference
hosts:
  - { name: host1, version: "9.2.11" }
  - { name: host2, version: "9.2.11", state: off }
  - { name: host3, version: "9.2.11" }
guests:
  - { vmid: 120, kind: vm, name: library, host: host1, memory_mib: 1024, ha: started, ha_with: [121], disks: [{ storage: nas }] }
  - { vmid: 121, kind: ct, name: music, host: host1, memory_mib: 512, ha: started, ha_with: [120], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: library }, prefer: [host2, host1] }
    - { match: { name: music }, prefer: [host2, host1], restart: true, in_use: wait }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 16:30
events:
  - { at: "Fri 16:40", load: { guest: 121, cpu: 30% } }
  - { at: "Fri 17:30", load: { guest: 121, cpu: 1% } }
ends: Fri 18:00
expect:
  - { until: "Fri 17:49", running: { 120: host1, 121: host1 } }
  - { from: "Fri 17:57", running: { 120: host2, 121: host2 } }
