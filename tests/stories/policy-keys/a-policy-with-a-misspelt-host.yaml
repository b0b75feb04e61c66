# At ten the owner pushes a policy that names a host which does not exist.
# An invalid policy never replaces a valid one: host2 keeps its window, and its guests stay there.
# At noon he pushes a valid one. host2's day now ends at four.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 10:00"
    policy:
      policies:
        - { name: office, hosts: [host22], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  - at: "Mon 12:00"
    policy:
      policies:
        - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 8h }] }
ends: Mon 18:30
expect:
  - { from: "Mon 08:15", until: "Mon 15:55", running: { 101: host2, 102: host2 } }
  - { at: "Mon 16:45", off: [host2], running: { 101: host1, 102: host1 } }
