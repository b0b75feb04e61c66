# host1 mounts a share of a NAS VM by fstab. No guest uses it, but nothing would mount it again, so the NAS stays on.
# `spot down` turns it off.
home: stock
hosts: [{ name: host1, votes: 3, mounts: [{ path: /mnt/films, served_by_guest: 210 }] }, { name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 210, kind: vm, name: debian, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Tue 01:00", down: host2, yes: true }]
ends: Tue 02:00
expect:
  - { until: "Tue 01:00", running: [210] }
  - { at: "Tue 00:30", shown: [guest_needed], of: [host2] }
  - { from: "Tue 01:15", off: [host2] }
