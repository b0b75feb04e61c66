# A guest is asked for, and its host is sent off seconds later. PVE's report shows the guest running for some seconds after its shutdown, with an uptime of next to nothing: it gets one shutdown all the same.
home: reference
hosts: [{ name: host1, report_seconds: 1 }, { name: host2, report_seconds: 1 }]
guests:
  - { vmid: 130, kind: vm, name: quick, host: host2, state: stopped, shutdown_seconds: 3, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
begins: Mon 07:30
ends: Mon 08:20
events:
  - { at: "Mon 08:00:04", up: 130, by: anna }
  - { at: "Mon 08:00:07", down: host2, by: anna, yes: true }
expect:
  - { from: "Mon 07:30", until: "Mon 08:20", at_most: { shutdowns: 1 }, of: [130] }
  - { at: "Mon 08:15", off: [host2] }
