# A film may last until the next window, but the status must not name the end of that window.
home: reference
guests:
  - { vmid: 140, kind: ct, name: films, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: days, hosts: [host2], run: [{ from: "06:00", to: "09:30" }, { from: "15:00", to: "23:00" }] }
begins: Mon 05:00
events:
  - { at: "Mon 09:05", load: { guest: 140, cpu: 45% } }
  - { at: "Mon 09:40", load: { guest: 140, cpu: 1% } }
ends: Mon 10:30
expect:
  - { at: "Mon 09:55", on: [host2] }
  - { at: "Mon 10:20", off: [host2] }
