# A lock that was left behind keeps a guest from starting. The owner is warned after half an hour, and that is not over
# when the window closes.
home: reference
guests: [{ vmid: 130, kind: vm, name: office, host: host1, state: stopped, lock: snapshot, disks: [{ storage: nas }] }]
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, run: [{ from: "08:00", to: "10:00" }] }]
begins: Mon 07:00
ends: Mon 11:00
expect:
  - { from: "Mon 08:25", until: "Mon 08:40", warned_of: [130] }
  - { not_over: [130] }
