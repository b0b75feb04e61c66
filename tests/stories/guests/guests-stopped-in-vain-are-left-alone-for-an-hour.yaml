# A copy begins on host2 just after its guest was shut down for the night. After 20 minutes the guest starts again.
# It is not shut down a second time when the copy ends minutes later, but only after an hour.
home: reference
hosts:
  - { name: host2, state: on }
guests:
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
begins: Mon 17:30
events:
  - { at: "Mon 18:00:05", task: { host: host2, kind: imgcopy, for: 25m } }
ends: Mon 20:00
expect:
  - { from: "Mon 18:25", until: "Mon 19:15", on: [host2], running: [141] }
  - { at: "Mon 19:05", shown: [rest_in_vain], of: [host2] }
  - { at: "Mon 19:30", off: [host2] }
