# Two hosts and a QDevice: host2 comes and goes every hour.
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_on: 5m, min_off: 2m, boot_within: 5m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { any: true }, prefer: [host2, host1] }
policies:
  - { name: hourly, hosts: [host2], run: [{ from: "0 8-10 * * *", for: 25m }] }
