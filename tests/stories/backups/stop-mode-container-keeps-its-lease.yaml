# A container is stopped and locked for its whole backup in mode `stop`. That ends no lease, and spot
# neither reports the container nor starts it, even if the service restarts in between.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: ct, name: office, host: host2, disks: [{ storage: nas }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
begins: Mon 09:45
events:
  - { at: "Mon 10:00", up: 130, for: 5h }
  - { at: "Mon 12:00", backup: { host: host2, guests: [130], for: 50m, mode: stop } }
  - { at: "Mon 12:20", service_down: 1m }
ends: Mon 16:00
expect:
  - { from: "Mon 12:02", until: "Mon 12:49", stopped: [130] }
  - { from: "Mon 12:52", until: "Mon 14:59", running: { 130: host2 } }
  - { from: "Mon 11:00", until: "Mon 14:15", at_most: { notices: 0, starts: 0 } }
  - { at: "Mon 15:45", off: [host2] }
