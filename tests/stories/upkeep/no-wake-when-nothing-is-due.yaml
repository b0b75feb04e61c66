# One pool was scrubbed lately, cron would skip the degraded one, and the certificate is good for long.
# host2 stays off in the night of the scrub.
home: reference
hosts: [{ name: host2, pools: [{ scrubbed_days_ago: 10 }, { name: tank, degraded: true }], certificate: { ends_in_days: 20 } }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Sat", for: 14h }] }
begins: Sat 21:30
ends: Sun 01:30
expect:
  - { from: "Sat 22:10", until: "Sun 01:30", off: [host2] }
