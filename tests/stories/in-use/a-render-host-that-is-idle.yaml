# host3 renders at weekends, in a window from nine to eleven at night.
# On Saturday the renders are done at three: host3 sleeps soon after, though its window is open.
# On Sunday they go on beyond the window's end until half past one: host3 stays on for them.
home: reference
guests:
  - { vmid: 170, kind: vm, name: render, host: host3, cores: 4, tags: [render], hostpci: ["0000:01:00.0"] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", idle: { below: 5%, for: 20m } }
  guests:
    - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: renders, hosts: [host3], run: [{ from: "0 9 * * Sat,Sun", to: "0 23 * * Sat,Sun" }] }
begins: Sat 08:00
events:
  - { at: "Sat 09:05", start_guest: 170 }
  - { at: "Sat 09:05", load: { guest: 170, cpu: 90% } }
  - { at: "Sat 15:00", load: { guest: 170, cpu: 1% } }
  - { at: "Sun 09:10", load: { guest: 170, cpu: 90% } }
  - { at: "Mon 01:30", load: { guest: 170, cpu: 1% } }
ends: Mon 04:00
expect:
  - { from: "Sat 09:30", until: "Sat 15:10", running: { 170: host3 } }
  - { from: "Sat 15:45", until: "Sun 08:45", off: [host3] }
  - { from: "Sun 09:15", until: "Mon 01:40", running: { 170: host3 } }
  - { from: "Mon 02:15", off: [host3] }
