# The QDevice fails while host2 sleeps. host1 has an HA guest, and is reset after a minute without quorum.
# That is reported as a reset by the watchdog, and not as a power outage.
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
  - { at: "Mon 08:30:00", qdevice: dead }
  - { at: "Mon 08:31:30", cut: host1 }
  - { at: "Mon 08:31:35", mains_back: host1 }
ends: Mon 08:50
expect:
  - { from: "Mon 08:30", warned: [watchdog_reset], of: [host1] }
  - { at: "Mon 08:49", on: [host1, host2], running: [100, 101] }
