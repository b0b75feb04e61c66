# A script asks for host3 every seven minutes. After six power-offs the host stays on until the first is an hour ago.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 1m }
begins: Mon 07:57
events:
  - { at: "Mon 08:00", up: host3, for: 3m }
  - { at: "Mon 08:07", up: host3, for: 3m }
  - { at: "Mon 08:14", up: host3, for: 3m }
  - { at: "Mon 08:21", up: host3, for: 3m }
  - { at: "Mon 08:28", up: host3, for: 3m }
  - { at: "Mon 08:35", up: host3, for: 3m }
  - { at: "Mon 08:42", up: host3, for: 3m }
  - { at: "Mon 08:49", up: host3, for: 3m }
ends: Mon 09:20
expect:
  - { from: "Mon 08:52", until: "Mon 09:09", on: [host3] }
  - { at: "Mon 08:57", told: [host3] }
  - { from: "Mon 09:15", off: [host3] }
