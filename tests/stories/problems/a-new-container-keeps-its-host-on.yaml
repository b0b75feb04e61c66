# No rule lets a new container leave its host. The owner is warned after six hours, also across a restart of spot. The
# warning is not over when the next window opens, but when the host has gone off.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:00", create_guest: { vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] } }
  - { at: "Mon 21:00", service_down: 2m }
  - { at: "Tue 19:00", stop_guest: 140 }
ends: Tue 20:30
expect:
  - { from: "Mon 23:55", until: "Tue 00:45", warned: [stays_on], of: [host2] }
  - { until: "Tue 19:00", not_over: [host2] }
  - { from: "Tue 19:00", over: [host2] }
