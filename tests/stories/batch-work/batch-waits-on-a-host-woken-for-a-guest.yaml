# After an outage host2 is woken only to fetch plex. Batch work needs a host that is on "for half an hour or more".
home: reference
settings: { signals: { mains: online } }
guests:
  - { vmid: 135, kind: vm, name: plex, host: host2, tags: [media], memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 171, kind: vm, name: runner, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [135] }, prefer: [host2, host1] }
    - { match: { vmid: [171] }, prefer: [host2], preemptible: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
    - { name: media, rest_when: { is: "mains = battery", for: 2m, guests: { tag: media } } }
begins: Mon 12:00
events:
  - { at: "Mon 17:40", signal: { mains: battery } }
  - { at: "Mon 18:10", signal: { mains: online } }
ends: Mon 19:30
expect:
  - { from: "Mon 18:10", stopped: [171] }
  - { at: "Mon 19:15", running: [135] }
