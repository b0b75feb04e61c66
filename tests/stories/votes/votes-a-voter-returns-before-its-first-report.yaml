# host2 is woken to take the vote a minute after it went off, and its figures in the cluster are still the old ones.
# host3 stays on until the API of host2 answers, and then goes off at once.
home: equals
hosts:
  - { name: host2, state: on, boot_seconds: 20 }
  - { name: host3, state: on }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_off: 10s }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 11:30
events:
  - { at: "Mon 11:58", down: host2, yes: true }
  - { at: "Mon 12:01", figures_freeze: { host: host2, for: 60s } }
  - { at: "Mon 12:01", release: host2 }
  - { at: "Mon 12:01", down: host3, yes: true }
ends: Mon 12:10
expect:
  - { at: "Mon 12:05", on: [host2], off: [host3] }
