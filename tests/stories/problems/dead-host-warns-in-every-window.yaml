# A host is dead, and the owner has been told of the loss. Its guests and failed wakes are not reported on top of
# that, declared over when the window closes, and reported again in the next one.
home: stock
hosts:
  - { name: host2, state: on }
  - { name: host3, state: off }
guests:
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
begins: Mon 15:00
events:
  - { at: "Mon 15:30", cut: host2 }
  - { at: "Mon 22:00", service_down: 20m }
ends: Tue 17:00
expect:
  - { warned: [host_lost], of: [host2] }
  - { from: "Mon 16:00", at_most: { notices: 0 } }
  - { not_over: [host2, 103, 111] }
