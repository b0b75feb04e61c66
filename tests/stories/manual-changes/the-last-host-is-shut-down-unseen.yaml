# The owner shuts the last host down between two turns, to open it. It stays off.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01" }, { name: host2, state: off }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 10:00
events: [{ at: "Mon 10:20:12", press: host1 }]
ends: Mon 11:00
expect:
  - { from: "Mon 10:25", off: [host1] }
  - { warned: [unseen] }
