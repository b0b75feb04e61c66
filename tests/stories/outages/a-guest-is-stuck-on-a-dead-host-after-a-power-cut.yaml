# The window of host2 closes during a power cut, and host2 does not boot again. Its VM should now run on host1, so the
# owner is warned.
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
  - { at: "Mon 22:40", no_boot: host2 }
  - { at: "Mon 22:50", cut: host1 }
  - { at: "Mon 22:50", cut: host2 }
  - { at: "Mon 22:50", spot_loses_power: 1290s }
  - { at: "Mon 23:10", mains_back: host1 }
  - { at: "Mon 23:10", mains_back: host2 }
ends: Tue 00:30
expect:
  - { at: "Mon 22:45", running: { 130: host2 } }
  - { from: "Mon 23:20", until: "Mon 23:26", warned: [host_lost], of: [host2] }
  - { at_most: { notices: 1 } }
