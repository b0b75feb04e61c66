# UpSnap has always woken host3 by its own packet. With `knock: true` that is a lease for as long as host3's `lease:`
# says, and host3 sleeps again by itself.
# host2 gets a packet, too, and without `knock` counts as switched on manually.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", lease: 2h, enforce: true, knock: true }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 18:00
events:
  - { at: "Mon 19:00", knock: host3 }
  - { at: "Mon 19:00", knock: host2 }
  - { at: "Mon 20:30", knock: host3 }        # again: two hours from now
ends: Tue 00:30
expect:
  - { from: "Mon 19:10", until: "Mon 22:28", on: [host3] }
  - { from: "Mon 23:15", off: [host3] }
  - { from: "Mon 19:10", until: "Mon 22:55", on: [host2] }
  - { at: "Mon 23:59", off: [host2] }
  - { warned: [goes_off], of: [host2] }
