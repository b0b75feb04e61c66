# What storms blow over: windows that open and close several times in a few hours.
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_on: 5m, min_off: 2m, boot_within: 5m }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 5m, min_off: 2m, boot_within: 5m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { tag: desktop }, prefer: [host3, host2, host1] }
  - { match: { tag: build }, prefer: [host2, host1], restart: true }
policies:
  - { name: hourly, hosts: [host2], run: [{ from: "0 8-10 * * *", for: 25m }] }
  - { name: render, hosts: [host3], run: [{ from: "30 8 * * *", for: 70m }] }
