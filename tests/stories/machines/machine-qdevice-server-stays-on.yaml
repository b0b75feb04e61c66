# The NAS also runs the server of the QDevice. Its policy lets it sleep, and the safety check does not.
home: reference
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08" }]
hosts: [{ name: host1, votes: 2 }]
qdevice: { algorithm: ffsplit, votes: 1, server: filer }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08" }
  quorum: { qnetd: outside }
begins: Mon 09:00
events:
  - { at: "Mon 09:30", up: filer, for: 1h, by: anna }
ends: Mon 12:00
expect:
  - { from: "Mon 09:35", on: [filer] }
  - { at: "Mon 11:00", told: [filer] }
  - { warned: [device_silent], of: [host1] }
  - { warned: [votes_in_disorder] }
