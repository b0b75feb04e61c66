# host2 takes the vote back for the last two hours of host3's window, and so outstays its lease.
# The notice before the end of that lease must not promise a power-off.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "22:00" }] }
begins: Mon 16:00
events:
  - { at: "Mon 19:24", up: host2, for: 1h }
ends: Mon 22:30
expect:
  - { at: "Mon 19:00", on: [host3], off: [host2] }
  - { from: "Mon 19:30", on: [host2] }
  - { from: "Mon 22:15", off: [host3] }
