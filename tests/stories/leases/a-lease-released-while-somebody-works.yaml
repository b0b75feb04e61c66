# host3 counts as in use until it has been idle for an hour. Anna and somebody else work there until two minutes to
# three. At three Anna releases her lease. The host sleeps an hour after the last work, as without her.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3:
      { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, idle: { below: 5%, for: 1h } }
begins: Mon 10:00
events:
  - { at: "Mon 12:00", up: host3, for: 6h, by: anna }
  - { at: "Mon 12:10", load: { host: host3, cpu: 60% } }
  - { at: "Mon 14:58", load: { host: host3, cpu: 1% } }
  - { at: "Mon 15:00", release: host3, by: anna }
ends: Mon 17:30
expect:
  - { from: "Mon 12:05", until: "Mon 15:55", on: [host3] }
  - { from: "Mon 16:15", off: [host3] }
