# ben plays for longer than the four hours that the button gives host3. host2 still keeps the vote.
home: stock
guests:
  - { vmid: 130, kind: vm, name: gaming, host: host3, state: stopped, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 110 }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Sat 05:00
events:
  - { at: "Sat 10:00", press: host3 }
  - { at: "Sat 10:05", start_guest: 130 }
  - { at: "Sat 10:10", load: { guest: 130, cpu: 60% } }
  - { at: "Sat 17:25", stop_guest: 130 }
  - { at: "Sat 17:30", press: host3 }
ends: Sat 18:00
expect:
  - { from: "Sat 09:30", until: "Sat 18:00", on: [host2], at_most: { seconds_without_quorum: 0 } }
