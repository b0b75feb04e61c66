# The hooks of host2 do not disable the share of its NAS guest, so it cannot sleep. They are not run again and again,
# and the owner is warned.
home: reference
hosts: [{ name: host3, state: off }]
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
settings:
  hooks: { lights-off: {}, lights-on: {} }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", before_off: lights-off, after_on: lights-on }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: truenas }, otherwise: shutdown, serves: tank }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: []
ends: Tue 11:00
expect:
  - { from: "Mon 18:00", on: [host2], running: [210] }
  - { from: "Mon 22:00", until: "Mon 23:15", hooks: [lights-off] }
  - { warned_of: [host2] }
