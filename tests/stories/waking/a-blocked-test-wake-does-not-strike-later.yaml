# A guest elsewhere uses the storage of host3, so its test wake is refused. host3 does not go off two hours later
# either, when that guest has stopped and nobody is watching.
home: reference
hosts: [{ name: host3, state: on }]
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: san, kind: iscsi, shared: true, served_by: host3 }
guests:
  - { vmid: 120, kind: ct, name: games, host: host3, disks: [{ storage: local-lvm }] }
  - { vmid: 170, kind: vm, name: studio, host: host2, disks: [{ storage: san }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", serves: [{ storage: san, busy_when: guests }] }
  guests:
    - { match: { vmid: [120, 170] }, otherwise: shutdown }
  policies:
    - { name: work, hosts: [host2], run: [{ from: "08:00", to: "20:00" }] }
    - { name: play, hosts: [host3], run: [{ from: "08:00", to: "23:30" }] }
begins: Mon 12:00
events:
  - { at: "Mon 18:00", test-wake: host3, yes: true }
  - { at: "Mon 19:30", load: { guest: 120, cpu: 60% } }
ends: Mon 21:00
expect:
  - { from: "Mon 19:00", until: "Mon 21:00", on: [host3], running: { 120: host3 } }
