# Three equal votes: both may sleep, and only one of them can.
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_on: 5m, min_off: 2m, boot_within: 5m }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 5m, min_off: 2m, boot_within: 5m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { any: true }, prefer: [host2, host3, host1] }
policies:
  - { name: hourly, hosts: [host2], run: [{ from: "0 8-10 * * *", for: 25m }] }
  - { name: render, hosts: [host3], run: [{ from: "30 8 * * *", for: 70m }] }
