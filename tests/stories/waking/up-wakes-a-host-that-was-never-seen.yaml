# spot runs for the first time while all hosts are off.
home: stock
hosts: [{ name: host1, state: off, always_on: false, mac: "a8:a1:59:00:00:01" }, { name: host2, state: off }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events: [{ at: "Mon 10:20", up: host1, for: 1h }]
ends: Mon 10:40
expect:
  - { from: "Mon 10:00", until: "Mon 10:19", off: [host1, host2] }
  - { from: "Mon 10:25", on: [host1] }
  - { warned: [unseen, no_quorum] }
  - { warned: [rescue], of: [host2] }
