# The cheap host2 is to be off for two days, and somebody presses its button. It does not take the vote, because
# host3 would not be woken to take it back. So it goes off again after the lease of its button.
home: equals
guests: [{ vmid: 101, host: host1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 1h }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
begins: Mon 08:00
events:
  - { at: "Mon 08:05", down: host2, for: 48h, yes: true }
  - { at: "Mon 09:00", press: host2 }
ends: Mon 10:30
expect:
  - { on: [host3] }
  - { from: "Mon 09:05", until: "Mon 09:55", on: [host2] }
  - { warned: [goes_off], of: [host2] }
  - { from: "Mon 10:15", off: [host2] }
