# A media VM on a host that sleeps names an always-on NAS in `needs`. It starts with its host.
home: reference
hosts: [{ name: host2, state: on }]
machines: [{ name: filer, mac: "a8:a1:59:00:00:0c" }]
guests: [{ vmid: 140, kind: vm, name: films, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: low, mac: "a8:a1:59:00:00:0c" }
  guests: [{ match: { name: films }, otherwise: shutdown, needs: [filer] }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:30
ends: Tue 19:00
expect:
  - { at: "Tue 18:00", on: [host2], running: [140] }
