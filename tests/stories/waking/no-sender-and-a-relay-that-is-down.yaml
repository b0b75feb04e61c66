# Neither spot nor the relay can send. The wake is repeated without a back-off, and works when the relay is back.
home: reference
backups: [{ id: nightly, schedule: "02:30", storage: nas, vmid: "201", lasts: 40m }]
guests: [{ vmid: 201, kind: ct, name: films, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true, relay: host1 } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
begins: Mon 17:00
events:
  - { at: "Mon 18:00", interface_down: vmbr0 }
  - { at: "Tue 07:50", api_down: { host: host1, for: 35m } }
ends: Tue 08:45
expect:
  - { warned: [wake_failing], of: [host2] }
  - { at: "Tue 08:31", running: [201] }
