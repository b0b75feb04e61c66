# A guest that was started during the backup has run for hours, so somebody is using the host. Their stop of another
# guest is final.
home: reference
guests:
  - { vmid: 201, kind: ct, name: films, host: host2 }
  - { vmid: 202, kind: ct, name: photos, host: host2 }
backups: [{ id: nightly, schedule: "02:30", storage: nas, all: 1, lasts: 50m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
begins: Mon 17:00
events:
  - { at: "Tue 03:00", start_guest: 201 }
  - { at: "Tue 05:30", start_guest: 202 }
  - { at: "Tue 05:40", stop_guest: 202 }
ends: Tue 09:00
expect:
  - { at: "Tue 05:35", running: [201, 202] }
  - { from: "Tue 05:45", stopped: [202] }
