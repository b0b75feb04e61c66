# A container keeps host2 on, and the owner has been warned. A reboot takes the host down for some minutes, but the
# container comes back with it. The warning is over only when the host really sleeps.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: mornings, hosts: [host2], run: [{ from: "08:00", to: "10:00" }] }]
begins: Mon 08:00
events:
  - { at: "Mon 08:30", create_guest: { vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] } }
  - { at: "Mon 17:00", up: host2, for: 1h }
  - { at: "Mon 17:20", reboot: host2 }
  - { at: "Mon 19:00", stop_guest: 140 }
ends: Mon 20:00
expect:
  - { from: "Mon 15:55", until: "Mon 16:45", warned: [stays_on], of: [host2] }
  - { until: "Mon 19:00", not_over: [host2] }
  - { from: "Mon 19:00", over: [host2] }
