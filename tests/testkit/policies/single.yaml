# A host in no cluster, which comes and goes every hour with all its guests.
timezone: Europe/Berlin
hosts:
  host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, lease: 20m, min_on: 5m, min_off: 2m, boot_within: 5m }
guests:
  - { match: { vmid: [101] }, prefer: [host1], otherwise: shutdown }
  - { match: { any: true }, otherwise: shutdown }
policies:
  - { name: hourly, hosts: [host1], run: [{ from: "0 8-10 * * *", for: 25m }] }
