# Guest 130 stops while the Bulk Shutdown still waits for a slow guest, so it seems to go down with its host.
# It stays off, also after a Bulk Start for the other guest and a restart of the service.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: other, host: host2, disks: [{ storage: nas }] }
  - { vmid: 129, kind: vm, name: slow, host: host2, shutdown_seconds: 120, disks: [{ storage: nas }] }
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
begins: Mon 11:30
events:
  - { at: "Mon 12:00", bulk_shutdown: { host: host2, guests: [129, 130] } }
  - { at: "Mon 12:05", bulk_start: { host: host2, guests: [129] } }
  - { at: "Mon 12:08", service_down: 1m }
  - { at: "Mon 12:12", down: host2, yes: true }
ends: Tue 08:30
expect:
  - { from: "Mon 12:01", stopped: [130] }
  - { at: "Mon 12:19", off: [host2] }
  - { at: "Tue 08:30", running: { 129: host2, 131: host2 } }
