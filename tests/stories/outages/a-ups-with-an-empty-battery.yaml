# The mains fail at ten. A UPS shuts host2 down, and host1 runs on until the battery is empty. spot runs on host1.
# The mains are back at half past ten. host1 starts, and finds host2 off inside its window.
# The UPS shut host2 down, not a person who works on it. So host2 is woken.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", press: host2 }
  - { at: "Mon 10:06", cut: host1 }
  - { at: "Mon 10:06", service_down: 28m }
  - { at: "Mon 10:30", mains_back: host1 }
ends: Mon 19:30
expect:
  - { from: "Mon 11:00", until: "Mon 17:55", on: [host2] }
  - { at: "Mon 18:45", off: [host2] }
