# The owner limits each migration to 10 MiB/s (`migrations`): the network is slow.
# The desktop has 4 GiB of memory. Its migration to host2 takes seven minutes instead of half a minute.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, ahead: 0 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [101] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  migrations: { per_host: 1, bandwidth: 10 MiB/s }
begins: Mon 07:30
events: []
ends: Mon 19:30
expect:
  - { running: [101] }
  - { at: "Mon 08:05", running: { 101: host1 } }
  - { at: "Mon 08:30", running: { 101: host2 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1 } }
