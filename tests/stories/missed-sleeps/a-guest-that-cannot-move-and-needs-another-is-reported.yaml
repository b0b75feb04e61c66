# The rule of media lacks `otherwise`, so it keeps host2 on. Its `needs` is an intended wait, which must not hide that.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 210, kind: ct, name: nas, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: ct, name: media, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: media }, needs: [nas] }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 12:00
ends: Fri 06:00
expect:
  - { from: "Mon 13:00", warned_of: [host2] }
