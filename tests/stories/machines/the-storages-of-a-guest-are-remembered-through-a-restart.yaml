# After a restart, spot cannot read the disks of the guests of host2, which is off. The journal has them, so host3 is woken
# for its storage while host2 still boots.
home: reference
hosts:
  - { name: host2, boot_seconds: 300 }
  - { name: host3, state: on }
storages:
  - { name: san, kind: iscsi, shared: true, served_by: host3 }
guests:
  - { vmid: 170, kind: vm, name: desk, host: host2, disks: [{ storage: san }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3:
      tier: high
      mac: "a8:a1:59:00:00:03"
      wake: { proven: true }
      serves: [{ storage: san, busy_when: guests }]
  guests:
    - { match: { vmid: [170] }, otherwise: shutdown }
  policies:
    - { name: early, hosts: [host2, host3], run: [{ from: "08:00", to: "10:00" }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:30", down: [host2, host3], yes: true }
  - { at: "Mon 12:00", service_down: 20s }
  - { at: "Mon 13:00", up: host2, for: 1h }
ends: Mon 13:30
expect:
  - { at: "Mon 13:03", on: [host3] }
  - { at: "Mon 13:20", running: { 170: host2 } }
