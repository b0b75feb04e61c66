# No rule lets a new container leave its host. The owner is warned after six hours, also across a restart of spot. The
# warning is not over when the next window opens, but when the host has gone off.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }, { from: "01:00", to: "02:00" }] }]
begins: Mon 08:00
events:
  - { at: "Mon 08:30", create_guest: { vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] } }
  - { at: "Mon 21:00", service_down: 2m }
  - { at: "Tue 02:30", stop_guest: 140 }
ends: Tue 03:30
expect:
  - { from: "Mon 23:55", until: "Tue 00:45", warned: [stays_on], of: [host2] }
  - { until: "Tue 02:30", not_over: [host2] }
  - { from: "Tue 02:30", over: [host2] }
