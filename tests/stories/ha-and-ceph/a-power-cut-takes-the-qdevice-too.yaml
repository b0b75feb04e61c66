# A short power cut takes host1 and the QDevice, which stays down. That is no reset by the watchdog, although the cluster
# has an HA guest. host2 is woken for its vote.
home: pair
hosts: [{ name: host1, starts_with_power: true }, { name: host2, state: off, boot_seconds: 150 }]
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  quorum: { spare: 0, qnetd: outside }
begins: Mon 08:00
events:
  - { at: "Mon 08:30:00", cut: host1 }
  - { at: "Mon 08:30:00", qdevice: dead }
  - { at: "Mon 08:31:00", mains_back: host1 }
ends: Mon 08:50
expect:
  - { from: "Mon 08:30", warned: [device_silent] }
  - { at: "Mon 08:49", on: [host1, host2], running: [100, 101] }
