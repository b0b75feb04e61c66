# The HA manager runs a VM with 64 GiB on host2, and moves it for spot.
# Its own task only passes the request on and ends at once. The migration takes ten more minutes.
# Meanwhile spot neither repeats the request nor reports the lock as stale.
# The HA manager's agent keeps its watchdog for ten minutes after that. Then host2 sleeps.
home: reference
hosts:
  - { name: host1, memory_gib: 128 }
  - { name: host2, memory_gib: 128 }
guests:
  - { vmid: 120, kind: vm, name: mail, host: host2, memory_mib: 65536, ha: started, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Mon 20:30
expect:
  - { running: [120], at_most: { moves: 1, notices: 0 }, of: [120] }
  - { at: "Mon 19:45", off: [host2], running: { 120: host1 } }
