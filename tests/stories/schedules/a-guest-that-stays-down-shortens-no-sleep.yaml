# A request cancels the power-off, but guest 204 cannot start again without the NAS that the owner has stopped.
# host2 still does not sleep for the 25 minutes between that request and its window.
# This is a race.
home: reference
guests:
  - { vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }
  - { vmid: 204, kind: ct, host: host2, disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, host: host2, shutdown_seconds: 150, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201, 203] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [204] }, prefer: [host2], otherwise: shutdown, needs: [201] }
  policies: [{ name: twice, hosts: [host2], run: [{ from: "08:00", for: 1h }, { from: "10:27", for: 2h }] }]
begins: Mon 08:45
events:
  - { at: "Mon 08:55", stop_guest: 201 }
  - { at: "Mon 09:02", up: host2, for: 1h }
ends: Mon 10:30
expect:
  - { from: "Mon 09:15", until: "Mon 10:30", on: [host2], running: [203], stopped: [204] }
  - { from: "Mon 09:00", until: "Mon 10:30", warned: [guest_waits] }
