# A booking ends when its guest is deleted, and does not start the other guest that has got its VMID.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }]
guests: [{ vmid: 104, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
begins: Mon 16:50
events:
  - { at: "Mon 18:00", up: 104, from: "Tue 10:00", for: 4h, yes: true }
  - { at: "Mon 19:00", delete_guest: 104 }
  - { at: "Mon 20:00", create_guest: { vmid: 104, kind: ct, name: dhcp-clone, host: host3, state: stopped, disks: [{ storage: local-lvm }] } }
ends: Tue 11:00
expect: [{ at: "Tue 10:30", stopped: [104], off: [host3] }]
