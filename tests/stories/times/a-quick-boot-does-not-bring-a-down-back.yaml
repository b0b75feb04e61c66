# The `down` ends with the wake for the second window. It stays over, although the boot is quicker than expected.
home: reference
hosts: [{ name: host2, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: early, hosts: [host2], run: [{ from: "06:00", to: "09:30" }] }
    - { name: office, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }
begins: Mon 06:10
events:
  - { at: "Mon 06:30", down: host2 }
ends: Mon 09:00
expect:
  - { from: "Mon 06:45", until: "Mon 07:45", off: [host2] }
  - { from: "Mon 08:00", until: "Mon 09:00", on: [host2] }
