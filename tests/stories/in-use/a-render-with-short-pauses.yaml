# A render works all evening, with pauses of two minutes between its pictures. `idle: { below: 5%, for: 5m }`: never
# idle for five minutes.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 170, kind: vm, name: ci, host: host3, state: stopped, tags: [ci], onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, idle: { below: 5%, for: 5m } }
  guests:
    - { match: { tag: ci }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: builds, hosts: [host3], run: [{ from: "0 18 * * Mon", for: 5h }] }
begins: Mon 17:30
events:
  - { at: "Mon 18:00:30", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 18:20", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 18:22", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 18:31", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 18:33", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 18:43", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 18:45", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 18:56", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 18:58", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 19:07", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 19:09", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 19:19", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 19:21", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 19:32", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 19:34", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 19:43", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 19:45", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 19:55", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 19:57", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 20:08", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 20:10", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 20:19", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 20:21", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 20:31", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 20:33", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 20:44", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 20:46", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 20:55", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 20:57", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 21:07", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 21:09", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 21:20", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 21:22", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 21:31", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 21:33", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 21:43", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 21:45", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 21:56", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 21:58", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 22:07", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 22:09", load: { guest: 170, cpu: 80% } }
ends: Mon 23:00
expect:
  - { from: "Mon 18:10", until: "Mon 22:30", running: [170] }
