# A VM of the HA manager did not start, and is in the state `error`. It keeps host2 on, which is known before the other
# guest of host2 is shut down for the night.
home: reference
hosts:
  - { name: host1 }
  - { name: host2, state: on }
  - { name: host3, state: off }
guests:
  - { vmid: 140, kind: vm, name: broken, host: host2, state: stopped, disks: [{ storage: nas }], ha: error }
  - { vmid: 141, kind: vm, name: studio, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [141] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 17:00
ends: Mon 20:00
expect:
  - { from: "Mon 17:00", until: "Mon 20:00", on: [host2], running: [141] }
  - { at: "Mon 18:30", told: [host2] }
