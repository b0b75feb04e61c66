# The owner sends host2 off, but a container without a rule keeps it on. Then a request arrives at its door. The end of that
# request is not given as the time of the power-off, because the container will still be there.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
settings:
  doors: { files: { host: host2, idle: 20m } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Mon 14:00", down: host2, yes: true }
  - { at: "Mon 14:10", door: files }
ends: Mon 15:10
expect:
  - { from: "Mon 14:00", on: [host2], running: { 140: host2 } }
