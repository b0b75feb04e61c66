# On Saturday host2 is on by the button, with the models VM. Its owner drains it, and the VM is shut down for that.
# He upgrades host2, reboots it, and undrains it.
# The VM was shut down only for this, so it runs again.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 104, kind: vm, name: models, host: host2, state: stopped, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Sat 09:00
events:
  - { at: "Sat 10:00", press: host2 }
  - { at: "Sat 10:10", start_guest: 104 }
  - { at: "Sat 10:30", drain: host2, by: anna }
  - { at: "Sat 10:50", press: host2 }
  - { at: "Sat 10:52", press: host2 }
  - { at: "Sat 11:20", release: host2, by: anna }
ends: Sat 13:30
expect:
  - { from: "Sat 10:45", until: "Sat 11:19", stopped: [104] }
  - { from: "Sat 11:40", on: [host2], running: [104] }
