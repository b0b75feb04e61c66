# The request ends the manual shutdown of host3, which takes the vote as soon as it is up. The status must not expect
# host2 to stay on until the next window of host3.
home: stock
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, boot_within: 20m }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host3], run: [{ from: "18:00", to: "22:00" }] }]
begins: Mon 09:00
events:
  - { at: "Mon 12:00", press: host3 }
  - { at: "Mon 13:30", boot_slow: { host: host3, by: 4m } }
  - { at: "Mon 14:00", up: host3, for: 5h }
ends: Mon 15:00
expect:
  - { at: "Mon 14:50", off: [host2], on: [host3] }
