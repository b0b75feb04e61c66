# A booked guest is on a host that no policy names, and the owner shuts that host down. spot cannot
# wake it, so it warns that the guest does not run.
home: reference
guests: [{ vmid: 330, kind: vm, name: studio, host: host2, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: 330 }, prefer: [host3], otherwise: shutdown }]
begins: Mon 15:30
events:
  - { at: "Mon 16:00", up: 330, from: "Mon 17:00", for: 3h, by: anna }
  - { at: "Mon 16:10", press: host2 }
ends: Mon 18:00
expect: [{ from: "Mon 17:00", warned_of: [330] }]
