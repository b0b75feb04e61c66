# The NAS slept before the outage, and its firmware starts it when the mains return. It sleeps again.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", starts_with_power: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  policies: [{ name: evening, hosts: [filer], run: [{ from: "0 18 * * *", to: "0 23 * * *" }] }]
begins: Mon 01:00
events:
  - { at: "Mon 02:00", cut: host1 }
  - { at: "Mon 02:00", cut: filer }
  - { at: "Mon 02:03", mains_back: host1 }
  - { at: "Mon 02:03", mains_back: filer }
ends: Wed 12:00
expect:
  - { at: "Wed 11:00", off: [filer] }
  - { at: "Mon 03:00", off: [filer] }
