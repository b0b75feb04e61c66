# The last request at the door of host2 comes at 10:10, and its `idle` is 40 minutes. A restart at 10:45 does not count as
# a request.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
settings: { doors: { files: { host: host2, idle: 40m } } }
begins: Mon 09:50
events:
  - { at: "Mon 10:00", door: files }
  - { at: "Mon 10:10", door: files }
  - { at: "Mon 10:45", service_down: 5s }
ends: Mon 11:10
expect:
  - { from: "Mon 10:05", until: "Mon 10:49", on: [host2] }
  - { from: "Mon 10:56", off: [host2] }
