# host3 ignores its packets. The owner presses its button after 20 of the 30 minutes that it may take, and it joins when the
# wake has been given up. That does not show that it wakes, so it is not powered off.
home: reference
hosts: [{ name: host3, boot_seconds: 720 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", boot_within: 30m, lease: 20m }
begins: Mon 09:50
events:
  - { at: "Mon 10:00", lose_packets: { host: host3, packets: 1000 } }
  - { at: "Mon 10:01", up: host3, for: 1h }
  - { at: "Mon 10:21", press: host3 }
ends: Mon 12:30
expect:
  - { from: "Mon 10:40", on: [host3] }
