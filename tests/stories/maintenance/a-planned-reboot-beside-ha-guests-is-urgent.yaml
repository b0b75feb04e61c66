# host1 (3 votes) is drained and rebooted while host2 has an HA guest, so the watchdog is about to reset host2.
home: reference
guests: [{ vmid: 150, kind: vm, name: db, host: host2, ha: started, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Sat 09:50
events:
  - { at: "Sat 10:00", up: [host1, host2, host3], for: 2h }
  - { at: "Sat 10:05", drain: host1, yes: true }
  - { at: "Sat 10:30:00", reboot: host1 }
ends: Sat 10:32
expect:
  - { from: "Sat 10:30", warned: [no_quorum, rescue_impossible, low_absent] }
