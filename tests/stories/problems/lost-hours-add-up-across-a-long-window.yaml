# A container keeps its host on for five hours before a long window, in which spot is restarted. The owner is warned
# when the host has lost another hour after that window.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "13:00", to: "18:00" }, { from: "23:30", for: 4h }] }]
begins: Mon 13:30
events:
  - { at: "Tue 02:00", service_down: 1m }
ends: Tue 04:45
expect:
  - { from: "Mon 14:00", until: "Tue 04:15", at_most: { notices: 0 } }
  - { from: "Tue 04:15", warned: [stays_on], of: [host2] }
