# The service starts and finds a recent task of its token that its journal lacks, as after a restore of the journal.
# It waits for half an hour as it would for a second spot, but sends no notification.
home: reference
guests:
  - { vmid: 130, kind: vm, name: notes, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events:
  - { at: "Mon 17:48", service_down: 4m }
  - { at: "Mon 17:50", token_starts_guest: 130 }
ends: Mon 19:15
expect:
  - { from: "Mon 17:45", until: "Mon 18:20", on: [host2] }
  - { from: "Mon 17:45", at_most: { notices: 0 } }
  - { at: "Mon 19:15", off: [host2] }
