# The owner shuts host3 down to work on it. A little later the voter host2 crashes and is reset, while host1 runs on.
# The crash of one host is no outage, so host3 stays off until its next window.
home: reference
hosts: [{ name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  quorum: { voters: [host2] }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "06:00", to: "23:00" }] }
begins: Mon 09:00
events:
  - { at: "Mon 13:55", press: host3 }
  - { at: "Mon 14:00", crash: host2 }
  - { at: "Mon 14:05", cut: host2 }          # the owner pulls its plug for a moment
  - { at: "Mon 14:06", mains_back: host2 }
  - { at: "Mon 14:06", switch_on: host2 }
ends: Mon 15:30
expect:
  - { from: "Mon 14:00", off: [host3] }
  - { from: "Mon 14:15", on: [host2] }
