# host2 is woken by its smart plug alone. The remedy for a failed wake should be about the plug and the boot,
# not about a MAC address or Wake-on-LAN.
home: reference
hosts: [{ name: host2, state: off, plug: true, starts_with_power: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, wake: { proven: true, by: [plug-host2] } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Fri 14:00
events:
  - { at: "Fri 14:10", no_boot: host2 }
  - { at: "Fri 14:20", up: host2, for: 1h, by: anna }
ends: Fri 15:00
expect: [{ warned_of: [host2] }]
