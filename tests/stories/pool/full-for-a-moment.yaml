# Every hour host1 is busy for four minutes. That is over before another host could help, so none is woken.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], cpu: 80%, for: 5m } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", load: { host: host1, cpu: 95% } }
  - { at: "Mon 09:04", load: { host: host1, cpu: 5% } }
  - { at: "Mon 10:00", load: { host: host1, cpu: 95% } }
  - { at: "Mon 10:04", load: { host: host1, cpu: 5% } }
  - { at: "Mon 11:00", load: { host: host1, cpu: 95% } }
  - { at: "Mon 11:04", load: { host: host1, cpu: 5% } }
ends: Mon 12:00
expect:
  - { from: "Mon 08:00", off: [host2, host3] }
  - { at_most: { moves: 0, notices: 0 } }
