# host3 is drained and rebooted. PVE starts the NAS, and a minute later the guests that use it.
# The drain waits for the end of that, and then stops the users first and the NAS last.
home: stock
storages:
  - { name: tank, shared: true, kind: nfs, hosts: [host3], served_by_guest: 200 }
guests:
  - { vmid: 200, kind: vm, name: nas, host: host3, state: stopped, onboot: true, startup: { order: 1, up: 60 }, hostpci: ["0000:01:00"] }
  - { vmid: 201, kind: ct, name: media, host: host3, state: stopped, onboot: true, startup: { order: 2 }, needs: [200] }
  - { vmid: 202, kind: vm, name: papers, host: host3, state: stopped, onboot: true, startup: { order: 3 }, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: nas }, otherwise: shutdown, serves: tank }
    - { match: { name: media }, otherwise: shutdown, needs: [nas] }
    - { match: { vmid: [103, 202] }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host3], run: [{ from: "19:30", to: "23:00" }] }
begins: Mon 19:20
events:
  - { at: "Mon 20:00", drain: host3, yes: true }
  - { at: "Mon 20:05", reboot: host3 }
ends: Mon 20:20
expect:
  - { at: "Mon 20:04", stopped: [200, 201, 202] }
  - { at: "Mon 20:08", running: [200] }
  - { from: "Mon 20:05", at_most: { shutdowns: 1 }, of: [200] }
  - { from: "Mon 20:15", stopped: [200, 201, 202] }
  - { at_most: { seconds_without_quorum: 0 } }
