# A container with "Start at boot" has a bind mount below the share of a NAS VM on another host. Its host is woken only
# when that VM serves, and both are ready when the window opens. spot restarts while all of them are off.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, content: snippets, served_by_guest: 300 }]
guests:
  - { vmid: 300, kind: vm, name: disks, host: host3, onboot: true, boot_seconds: 90, disks: [{ storage: local-lvm }] }
  - { vmid: 201, kind: ct, name: films, host: host2, onboot: true, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/pve/tank/media,mp=/media" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Tue 09:00", service_down: 1m }]
ends: Tue 18:00
expect:
  - { from: "Tue 00:00", until: "Tue 16:40", off: [host2, host3] }
  - { from: "Tue 17:00", running: [201, 300] }
  - { from: "Tue 16:00", at_most: { starts: 0 }, of: [201] }
