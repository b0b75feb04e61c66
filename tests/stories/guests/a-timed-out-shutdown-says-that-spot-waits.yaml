# After the timeout spot does not retry the shutdown, but waits for 20 minutes. The status says so from the first minute.
home: reference
guests:
  - { vmid: 130, kind: vm, name: wiki, host: host2, disks: [{ storage: nas }], deaf: true, startup: { down: 30 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 07:30
events:
  - { at: "Mon 08:00", down: host2 }
ends: Mon 08:10
expect:
  - { at: "Mon 08:03", shown: [guest_stays], of: [host2] }
  - { at: "Mon 08:01", shown: [guest_stays], of: [host2] }
