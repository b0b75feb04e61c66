# host2 does not boot for its scrub. The next try would come after the scrub's timer, so it is not announced.
home: reference
hosts: [{ name: host2, pools: [{ name: tank }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true, boot_within: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "20:00", for: 2h }] }]
begins: Sat 21:30
events:
  - { at: "Sat 23:00", cut: host2 }
  - { at: "Sun 00:10", up: host2, for: 8m }
ends: Sun 01:00
expect:
  - { from: "Sun 00:10", until: "Sun 01:00", off: [host2], warned: [wake_failing] }
