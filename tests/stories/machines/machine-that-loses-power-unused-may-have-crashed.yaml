# A NAS that nothing uses loses its power. That looks like a manual shutdown, so spot leaves it off. The status and
# `/ok/filer` do not claim to know which of the two it was.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: on, mac: "a8:a1:59:00:00:08" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  policies:
    - { name: day, hosts: [filer], run: [{ from: "08:00", for: 10h }] }
begins: Mon 10:00
events:
  - { at: "Mon 10:20", cut: filer }
  - { at: "Mon 10:30", mains_back: filer }
ends: Mon 11:00
expect:
  - { from: "Mon 10:25", until: "Mon 11:00", off: [filer] }
