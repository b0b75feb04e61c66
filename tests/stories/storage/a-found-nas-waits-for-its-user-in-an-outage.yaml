# On battery the NAS still waits for the VM with its disk there, as a declared one does. The VM has a `rest_when` of
# its own, and then the host goes off.
home: reference
settings: { signals: { mains: online } }
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: ups, hosts: [host2], rest_when: { is: "mains = battery", for: 5m } }
    - { name: last, rest_when: { is: "mains = battery", for: 15m, guests: { name: photos } } }
begins: Mon 18:00
events: [{ at: "Mon 22:10", signal: { mains: battery } }]
ends: Mon 22:50
expect:
  - { until: "Mon 22:24", running: [110, 210] }
  - { at: "Mon 22:40", stopped: [110], off: [host2] }
  - { warned: [outage_held], of: [host2] }
