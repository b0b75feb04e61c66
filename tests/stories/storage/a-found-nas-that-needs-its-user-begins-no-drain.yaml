# The NAS needs a container that has its disk on the NAS, so neither can stop first. No other guest is stopped in vain.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210, hosts: [host2] }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: ct, name: dns, host: host2, disks: [{ storage: tank }] }
  - { vmid: 212, kind: ct, name: wiki, host: host2, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown, needs: dns }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { running: [210, 211, 212], at_most: { shutdowns: 0 } }
  - { at: "Mon 23:10", shown: [guest_needed], of: [host2] }
  - { warned: [needs_circle], of: [210, 211] }
