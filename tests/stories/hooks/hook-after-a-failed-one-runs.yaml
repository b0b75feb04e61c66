# The first hook of `after_on` fails for good. The second one runs all the same, and `spot up` runs the
# first one again.
home: pair
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, before_off: drain-node, after_on: [unlock, uncordon] }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "0 17 * * *", to: "0 18 * * *" }, { from: "0 19 * * *", for: 3h }] }
settings:
  hooks:
    drain-node: { takes: 10s }
    uncordon: { takes: 10s }
    unlock: { takes: 10s }
begins: Mon 17:20
events:
  - { at: "Mon 18:30", hook_fails: { hook: unlock, output: "no key" } }
  - { at: "Mon 19:50", hook_works: unlock }
  - { at: "Mon 20:00", up: host2, for: 1h }
ends: Mon 20:10
expect:
  - { from: "Mon 18:30", until: "Mon 19:59", hooks: [unlock, unlock, unlock, uncordon] }
  - { at: "Mon 19:55", told: [host2] }
  - { from: "Mon 19:59", hooks: [unlock] }
  - { at_most: { notices: 2 } }
