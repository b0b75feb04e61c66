# On the second day the boot takes ten seconds longer than was learned. The host is still in time.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 1h }] }]
begins: Mon 07:30
events: [{ at: "Tue 07:00", boot_slow: { host: host2, by: 10s } }]
ends: Tue 08:10
expect: [{ at: "Tue 08:00", on: [host2] }]
