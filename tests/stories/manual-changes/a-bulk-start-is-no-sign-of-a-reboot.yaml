# While the service is down, the owner shuts two guests down in bulk, and starts one of them in bulk.
# The tasks look like those of a reboot, but the other guest stays off.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: other, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:20", service_down: 8m }
  - { at: "Mon 17:21", bulk_shutdown: { host: host2 } }
  - { at: "Mon 17:25", bulk_start: { host: host2, guests: [131] } }
ends: Mon 17:55
expect:
  - { from: "Mon 17:24", stopped: [130] }
  - { from: "Mon 17:27", running: { 131: host2 } }
