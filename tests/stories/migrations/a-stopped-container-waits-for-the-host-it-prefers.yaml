# A container went off with its second host. Next morning that host is ready first, and the container
# waits for its first one.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host3], otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 2h }] }]
guests: [{ vmid: 130, kind: ct, name: work, host: host3, state: stopped, disks: [{ storage: nas }] }]
begins: Mon 07:30
events:
  - { at: "Mon 08:10", start_guest: 130 }
  - { at: "Tue 07:00", boot_slow: { host: host2, by: 30s } }
ends: Tue 08:30
expect:
  - { at: "Tue 08:20", running: { 130: host2 } }
