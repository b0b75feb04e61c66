# A guest without a rule keeps host3 on, which is rebooted during a request. It takes the vote back at once, so the
# power-off of host2 must not be announced for the end of that request.
home: stock
hosts:
  - { name: host2, state: off }
  - { name: host3, state: on }
guests:
  - { vmid: 505, kind: ct, name: trial, host: host3, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", lease: 5m, wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
begins: Mon 09:45
events:
  - { at: "Mon 09:52", up: host3, for: 90m }
  - { at: "Mon 09:55", boot_slow: { host: host3, by: 2m } }
  - { at: "Mon 10:00", reboot: host3 }
ends: Mon 11:00
expect:
  - { at: "Mon 10:59", on: [host3], off: [host2] }
