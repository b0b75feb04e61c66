# The NAS VM on host3 serves a disk of guest 141, which runs on host1 all night. So host3 cannot sleep after its window.
# It keeps the vote, and host2 is not woken in vain, not even after a restart of the service.
home: stock
hosts: [{ name: host3, state: on }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host3 }
  - { vmid: 141, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host3], otherwise: shutdown, serves: tank }
    - { match: { vmid: [103] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "22:00" }] }
begins: Mon 18:00
events:
  - { at: "Mon 22:30", service_down: 2m }
  - { at: "Mon 23:00", stop_guest: 141 }
ends: Mon 23:59
expect:
  - { from: "Mon 19:30", until: "Mon 22:59", on: [host3], off: [host2], running: [140, 141] }
  - { at: "Mon 23:55", on: [host2], off: [host3] }
