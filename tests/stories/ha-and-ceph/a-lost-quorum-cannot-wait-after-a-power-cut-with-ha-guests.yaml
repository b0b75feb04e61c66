# After a power cut host1 is alone for four minutes. It has an HA guest, so the loss of the quorum is reported at once.
home: stock
hosts: [{ name: host2, boot_seconds: 240 }, { name: host3, boot_seconds: 300 }]
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  quorum: { spare: 0 }
begins: Tue 02:30
events:
  - { at: "Tue 03:00", cut: host1 }
  - { at: "Tue 03:00", cut: host2 }
  - { at: "Tue 03:00", spot_loses_power: 1290s }
  - { at: "Tue 03:20", mains_back: host1 }
  - { at: "Tue 03:20", mains_back: host2 }
ends: Tue 03:50
expect:
  - { from: "Tue 03:20", until: "Tue 03:24", warned: [no_quorum] }
  - { from: "Tue 03:20", until: "Tue 03:24", warned: [host_lost], of: [host2] }
