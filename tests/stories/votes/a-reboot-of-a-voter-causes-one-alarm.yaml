# With default votes, the owner reboots host2 without a drain. spot wakes host3 at once, but too late for the quorum.
# That is one alarm, and not first a warning about the wake and then another about the quorum.
home: stock
hosts: [{ name: host2, boot_seconds: 120 }, { name: host3, boot_seconds: 200 }]
guests: [{ vmid: 420, kind: vm, name: windows, host: host2, disks: [{ storage: local-lvm }], shutdown_seconds: 60 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 18:00
events:
  - { at: "Mon 19:00:20", reboot: host2 }
ends: Mon 20:00
expect:
  - { from: "Mon 19:00", until: "Mon 19:05", warned: [no_quorum] }
  - { from: "Mon 18:30", at_most: { notices: 1 } }
