# The power fails just as the owner sends host2 off for the night, before its VM has left. spot does not wake host2 for
# the VM, which should now run on host1, so the owner is warned.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: vm, name: office, host: host1, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host1] }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 20:59:58", down: host2, for: 8h, yes: true }
  - { at: "Mon 21:00", cut: host1 }
  - { at: "Mon 21:00", cut: host2 }
  - { at: "Mon 21:00", spot_loses_power: 1290s }
  - { at: "Mon 21:20", mains_back: host1 }
  - { at: "Mon 21:20", mains_back: host2 }
ends: Mon 22:30
expect:
  - { from: "Mon 21:00", off: [host2], stopped: [130] }
  - { from: "Mon 21:20", warned: [guest_waits], of: [130] }
