# spot is down for two hours, and is restarted again soon after. The 20 idle minutes count from its return.
home: reference
guests:
  - { vmid: 170, kind: vm, name: render, host: host3, state: stopped, cores: 4, tags: [render], onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", idle: { below: 10%, for: 20m } }
  guests:
    - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: renders, hosts: [host3], run: [{ from: "0 9 * * *", for: 12h }] }
begins: Mon 08:00
events:
  - { at: "Mon 09:05", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 12:00", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 12:05", service_down: 2h }
  - { at: "Mon 14:12", service_down: 2m }
ends: Mon 15:00
expect:
  - { from: "Mon 12:00", until: "Mon 14:24", running: [170] }
  - { from: "Mon 14:55", off: [host3] }
