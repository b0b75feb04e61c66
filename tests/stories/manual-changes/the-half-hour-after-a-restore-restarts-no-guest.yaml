# A restore begins just after the guests were told to stop. The host gets its half hour, and they stay stopped.
home: reference
guests:
  - { vmid: 201, kind: vm, name: files, host: host2 }
  - { vmid: 202, kind: vm, name: photos, host: host2 }
  - { vmid: 203, kind: vm, name: office, host: host2, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202, 203] }, otherwise: shutdown }]
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }]
begins: Mon 17:30
events:
  - { at: "Mon 22:00:02", task: { host: host2, kind: qmrestore, for: 90s } }
ends: Mon 23:30
expect:
  - { until: "Mon 22:30", on: [host2] }
  - { at: "Mon 22:45", off: [host2] }
  - { from: "Mon 22:00", until: "Mon 23:30", at_most: { starts: 0 } }
