# The container prefers host2, and a VM needs it. `restart: true` would not move it, so the need is named as the cause.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 120, kind: ct, name: shares, host: host1, disks: [{ storage: nas }] }
  - { vmid: 130, kind: vm, name: office, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: office }, needs: [shares] }
    - { match: { name: shares }, prefer: [host2, host1] }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
ends: Mon 17:20
expect: [{ at: "Mon 17:15", running: { 120: host1 }, shown: [guest_cannot_come], of: [120] }]
