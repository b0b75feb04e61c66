# The owner reboots host1 while host3 sleeps. host2 has an HA guest, and is reset after a minute without quorum.
# That is reported as a reset by the watchdog, and not as a power outage.
home: equals
hosts:
  - { name: host1, boot_seconds: 150 }
  - { name: host2, starts_with_power: true }
  - { name: host3, state: off }
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  quorum: { spare: 0 }
begins: Mon 08:00
events:
  - { at: "Mon 08:30:00", reboot: host1 }
  - { at: "Mon 08:31:30", cut: host2 }
  - { at: "Mon 08:31:35", mains_back: host2 }
ends: Mon 08:50
expect:
  - { from: "Mon 08:30", warned: [watchdog_reset], of: [host2] }
  - { at: "Mon 08:49", on: [host1, host2], running: [100, 101] }
