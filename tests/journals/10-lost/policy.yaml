timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: low }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, boot_within: 3m }
guests: [{ match: { vmid: 300 }, otherwise: shutdown }]
policies: [{ name: day, hosts: [host3], run: [{ from: "08:00", to: "18:00" }] }]
accept: [{ problem: mqtt_unreachable }]
