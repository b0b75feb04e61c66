timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
  host3: { tier: medium, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  host4: { tier: high, mac: "a8:a1:59:00:00:04", wake: { proven: true }, lease: 20m }
  host5: { tier: high, mac: "a8:a1:59:00:00:05", wake: { proven: true }, upkeep: false }
guests: [{ match: { any: true }, otherwise: shutdown }]
policies: [{ name: morning, hosts: [host2, host3, host4], run: [{ from: "08:00", to: "09:40" }] }]
accept: [{ problem: host_lost, of: host5 }]
