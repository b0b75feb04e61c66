# host3 is woken for its vote while host2 reboots. It sleeps when host2 is back, so no later power-off may be announced.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 09:45
events:
  - { at: "Mon 09:55", boot_slow: { host: host2, by: 5m } }
  - { at: "Mon 10:00", reboot: host2 }
ends: Mon 11:00
expect:
  - { at: "Mon 10:05", on: [host3] }
  - { at: "Mon 10:55", on: [host2], off: [host3] }
