# Whoever presses the button of a sleeping host gets the guest that spot stopped there.
home: reference
guests: [{ vmid: 130, kind: vm, name: work, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }]
begins: Mon 08:00
events: [{ at: "Mon 15:00", press: host2 }]
ends: Mon 16:00
expect:
  - { at: "Mon 14:00", off: [host2] }
  - { at: "Mon 15:30", running: { 130: host2 } }
