# host2 is on for its vote, but sleeps during the night window of host3. That is when its backup runs, so it is woken.
home: stock
storages: [{ name: synology, kind: nfs, shared: true, content: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: synology, vmid: "103", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, prefer: [host2], otherwise: shutdown }
  policies: [{ name: night, hosts: [host3], run: [{ from: "22:00", to: "06:00" }] }]
begins: Sat 17:00
events: []
ends: Sun 04:00
expect:
  - { at: "Sat 23:00", off: [host2] }
  - { from: "Sun 02:00", backed_up: [103] }
  - { at: "Sun 03:55", off: [host2] }
