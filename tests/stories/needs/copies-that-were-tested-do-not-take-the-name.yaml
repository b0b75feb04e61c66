# A copy of the NAS is booted once as a test and shut down again. In the next window the original runs. When the original is
# deleted and the copy is started, the media server goes on with that.
home: reference
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 111, kind: vm, name: jellyfin, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas] }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
    - { name: later, hosts: [host2], run: [{ from: "22:00", to: "23:40" }] }
begins: Mon 15:00
events:
  - { at: "Mon 15:20", create_guest: { vmid: 105, kind: vm, name: truenas, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped } }
  - { at: "Mon 15:30", start_guest: 105 }
  - { at: "Mon 15:50", stop_guest: 105 }
  - { at: "Mon 22:20", stop_guest: 110 }
  - { at: "Mon 22:21", delete_guest: 110 }
  - { at: "Mon 22:22", start_guest: 105 }
ends: Mon 22:45
expect:
  - { at: "Mon 21:00", off: [host2] }
  - { at: "Mon 22:10", running: [110, 111], stopped: [105] }
  - { from: "Mon 22:25", running: [105, 111] }
