# On battery, the guests of both Ceph hosts are shut down at once.
home: reference
hosts:
  - { name: host1, ceph: [mon, mgr, "0", "1"] }
  - { name: host2, ceph: [mon, "2", "3"], noout: true }
  - { name: host3, ceph: [mon, mgr, "4", "5"], noout: true, state: on }
guests:
  - { vmid: 120, kind: vm, host: host2, shutdown_seconds: 120, disks: [{ storage: nas }] }
  - { vmid: 130, kind: vm, host: host3, shutdown_seconds: 120, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [130] }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host2, host3], run: [{ from: "Mon 17:00", for: 5h }] }
    - { name: ups, hosts: [host2, host3], rest_when: { is: "mains = battery", for: 10s } }
settings: { signals: { mains: online } }
begins: Mon 17:00
events:
  - { at: "Mon 21:30", signal: { mains: battery } }
ends: Mon 22:00
expect:
  - { at: "Mon 21:34", stopped: [120, 130] }
  - { warned: [outage_held], of: [host2] }
