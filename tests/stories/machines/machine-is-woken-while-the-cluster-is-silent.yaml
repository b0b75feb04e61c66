# No API of the cluster answers, and the NAS is woken. It answers for itself, so nobody is told that it is not ready.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", boot_seconds: 90 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08" }
begins: Mon 17:30
events:
  - { at: "Mon 17:40", api_down: { host: host1, for: 100m } }
  - { at: "Mon 18:05", up: filer, for: 2h }
ends: Mon 20:30
expect:
  - { at: "Mon 18:08", on: [filer] }
  - { from: "Mon 18:05", until: "Mon 19:00", at_most: { notices: 0 } }
  - { at: "Mon 20:20", off: [filer] }
