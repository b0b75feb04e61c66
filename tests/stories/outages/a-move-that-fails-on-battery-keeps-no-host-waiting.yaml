# The mains fail, and the wiki does not start on host1. While its disk is copied on to host3, host2 would stay on in case
# it must take the wiki back. On battery it does not.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 130, kind: ct, name: wiki, host: host2, disks: [{ storage: local-lvm, gib: 50 }], starts_on: [host2, host3] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: low }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1, host3], restart: true, local_disks: move }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "07:00", to: "18:00" }] }
    - { name: battery, hosts: [host2], rest_when: "mains = battery" }
settings: { signals: { mains: online } }
begins: Mon 09:00
events:
  - { at: "Mon 09:30", signal: { mains: battery } }
ends: Mon 10:00
expect:
  - { from: "Mon 09:44", off: [host2] }
  - { at: "Mon 09:55", running: { 130: host3 } }
