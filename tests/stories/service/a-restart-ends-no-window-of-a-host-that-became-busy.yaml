# The next render begins while spot is restarted. host3 is not idle, so its window stays open.
home: reference
guests:
  - { vmid: 150, kind: vm, name: boinc, host: host3, state: stopped, cores: 8, tags: [batch], disks: [{ storage: nas }] }
  - { vmid: 170, kind: vm, name: render, host: host3, state: stopped, cores: 4, tags: [render], onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", idle: { below: 10%, for: 20m } }
  guests:
    - { match: { tag: batch }, prefer: [host3], preemptible: true }
    - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: renders, hosts: [host3], run: [{ from: "0 9 * * *", for: 12h }] }
begins: Mon 08:00
events:
  - { at: "Mon 09:05", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 12:00", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 12:13", service_down: 9m }
  - { at: "Mon 12:14", load: { guest: 170, cpu: 80% } }
ends: Mon 13:00
expect:
  - { from: "Mon 12:00", running: { 150: host3, 170: host3 } }
