# The media server on host3 needs the NAS on host2, and the NAS needs the key server. The drain of host2 leaves both,
# and shuts down the guests that nobody needs. They run again after the drain.
home: stock
storages:
  - { name: tank, shared: true, kind: nfs, hosts: [host2, host3], served_by_guest: 200 }
guests:
  - { vmid: 199, kind: ct, name: keys, host: host2 }
  - { vmid: 200, kind: vm, name: nas, host: host2, startup: { order: 1 }, hostpci: ["0000:01:00"] }
  - { vmid: 201, kind: ct, name: media, host: host3, state: stopped }
  - { vmid: 202, kind: vm, name: papers, host: host2, startup: { order: 3 }, disks: [{ storage: tank }] }
  - { vmid: 203, kind: ct, name: wiki, host: host2, startup: { order: 2 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: nas }, otherwise: shutdown, serves: tank, needs: [keys] }
    - { match: { name: media }, otherwise: shutdown, needs: [nas] }
    - { match: { vmid: [103, 199, 202, 203] }, otherwise: shutdown }
begins: Mon 17:00
events:
  - { at: "Mon 17:10", up: 201, for: 3h }
  - { at: "Mon 17:40", drain: host2, yes: true }
  - { at: "Mon 18:00", undrain: host2 }
ends: Mon 18:20
expect:
  - { from: "Mon 17:20", running: { 199: host2, 200: host2, 201: host3 } }
  - { from: "Mon 17:45", until: "Mon 17:59", stopped: [103, 202, 203] }
  - { at: "Mon 17:50", told: [200] }
  - { from: "Mon 18:10", running: { 103: host2, 202: host2, 203: host2 } }
