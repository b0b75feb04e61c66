# A guest without a rule is started on request. While it is in use, or for another person, stopping it needs a
# confirmation. Then it is not migrated, its host sleeps, and it stays off when the host is back.
home: reference
guests:
  - { vmid: 130, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 07:35", up: 130, by: anna }
  - { at: "Mon 07:50", down: 130, by: ben }
  - { at: "Mon 07:55", load: { guest: 130, cpu: 60% } }
  - { at: "Mon 08:00", service_down: 1m }
  - { at: "Mon 08:10", down: 130, by: anna }
  - { at: "Mon 08:20", down: 130, by: anna, yes: true }
  - { at: "Mon 09:00", up: host3 }
ends: Mon 09:15
expect:
  - { from: "Mon 07:45", until: "Mon 08:19", running: { 130: host3 } }
  - { from: "Mon 08:23", until: "Mon 09:15", stopped: [130] }
  - { at: "Mon 08:30", off: [host3] }
  - { from: "Mon 07:30", until: "Mon 09:15", at_most: { moves: 0 } }
