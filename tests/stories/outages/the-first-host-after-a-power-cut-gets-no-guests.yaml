# The power fails at night. Afterwards host2 boots faster than host1, and has the vote for a moment. That is no reason to
# start the guest that sleeps with it.
home: pair
hosts:
  - { name: host1, boot_seconds: 90, starts_with_power: true }
  - { name: host2, boot_seconds: 40, starts_with_power: true }
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  quorum: { qnetd: outside }
  guests: [{ match: { vmid: [130] }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Mon 20:00", cut: host1 }
  - { at: "Mon 20:00", cut: host2 }
  - { at: "Mon 20:00", spot_loses_power: 3656s }
  - { at: "Mon 21:00", mains_back: host1 }
  - { at: "Mon 21:00", mains_back: host2 }
ends: Mon 22:15
expect:
  - { from: "Mon 19:00", until: "Mon 22:15", stopped: [130] }
  - { at: "Mon 22:15", off: [host2] }
