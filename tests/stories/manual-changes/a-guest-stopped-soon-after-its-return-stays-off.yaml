# host2 has no window. anna wakes it, spot brings the container back, and she retires it after ten minutes. It stays off.
home: reference
guests:
  - { vmid: 201, kind: ct, name: films, host: host2 }
  - { vmid: 202, kind: ct, name: photos, host: host2 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202] }, otherwise: shutdown }]
begins: Mon 08:00
events:
  - { at: "Tue 10:00", up: host2, for: 3h, by: anna }
  - { at: "Tue 10:20", bulk_shutdown: { host: host2, guests: [201] } }
  - { at: "Wed 10:00", up: host2, for: 3h, by: anna }
ends: Wed 12:00
expect:
  - { at: "Tue 10:15", running: { 201: host2, 202: host2 } }
  - { at: "Wed 11:00", running: { 202: host2 }, stopped: [201] }
  - { warned: [goes_off], of: [host2] }
