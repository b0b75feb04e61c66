# Wake-on-LAN is off in host3's firmware. Its window opens, and it does not wake. Its owner presses the power button
# after twelve minutes. That proves nothing either, so host3 stays on overnight.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: false } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: week, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:31", lose_packets: { host: host3, packets: 100000 } }
  - { at: "Mon 08:07", press: host3 }
ends: Tue 12:00
expect:
  - { from: "Mon 08:15", until: "Tue 11:55", on: [host3] }
