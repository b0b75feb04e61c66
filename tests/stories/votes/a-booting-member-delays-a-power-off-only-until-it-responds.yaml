# host3 has joined the cluster, but its API is not up yet when the reports are read for the power-off of host2. host2
# goes off as soon as host3 responds, and not after the pause that follows a refusal.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, boot_seconds: 90, api_seconds: 25 }]
guests: [{ vmid: 201, kind: ct, host: host2, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "09:00" }] }
begins: Mon 07:30
events:
  - { at: "Mon 08:58:05", up: host3, for: 1h }
ends: Mon 09:08
expect:
  - { at: "Mon 09:03", off: [host2] }
