# The wiki does not start on host1, and goes back. When the window of host2 closes, it is shut down once and stays off.
home: reference
guests:
  - { vmid: 130, kind: ct, name: wiki, host: host2, disks: [{ storage: nas }], starts_on: [host2] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host1, host2], restart: true, otherwise: shutdown, in_use: ignore }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "07:00", to: "10:00" }] }
begins: Mon 09:00
ends: Mon 10:45
expect:
  - { at: "Mon 09:50", running: { 130: host2 } }
  - { at: "Mon 10:40", off: [host2], stopped: [130] }
  - { warned: [guest_waits], of: [130] }
