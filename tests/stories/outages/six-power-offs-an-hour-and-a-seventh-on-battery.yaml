# A script asks for host3 every seven minutes. After six power-offs the host stays on, but not once the mains fail.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 1m }
  policies:
    - { name: battery, hosts: [host3], rest_when: "mains = battery" }
settings: { signals: { mains: online } }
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
  - { at: "Mon 08:58", signal: { mains: battery } }
ends: Mon 09:08
expect:
  - { from: "Mon 08:52", until: "Mon 08:58", on: [host3] }
  - { from: "Mon 09:06", off: [host3] }
