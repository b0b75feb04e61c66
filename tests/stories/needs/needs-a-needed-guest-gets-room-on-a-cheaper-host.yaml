# The file server may be shut down with its host, but guest 141 on host1 needs it all night. It migrates live, so the
# pool carries it on the cheaper host2 instead of leaving host3 on.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
guests:
  - { vmid: 140, kind: vm, name: files, host: host3, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: photos, host: host1, needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: files }, prefer: [host3, host2], otherwise: shutdown }
    - { match: { name: photos }, needs: files }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "22:00" }] }
begins: Mon 20:30
ends: Mon 23:30
expect:
  - { from: "Mon 20:35", running: [140, 141] }
  - { at: "Mon 23:25", off: [host3], running: { 140: host2 } }
