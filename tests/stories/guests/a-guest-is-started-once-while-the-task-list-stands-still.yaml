# The cluster's list of tasks stands still, and its last task of the batch guest is an old shutdown.
# That does not outweigh the host's own answer that the guest runs, so it is started only once.
home: reference
guests: [{ vmid: 300, kind: vm, name: batch, host: host1, memory_mib: 1024, disks: [{ storage: nas }] }]
settings: { signals: { price: 0.2 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [300] }, prefer: [host1], preemptible: true }]
  policies: [{ name: dear, rest_when: { is: "price > 0.5", guests: { vmid: [300] } } }]
begins: Mon 09:00
events:
  - { at: "Mon 09:03", signal: { price: 0.9 } }
  - { at: "Mon 09:15:02", signal: { price: 0.2 } }
  - { at: "Mon 09:25", tasks_freeze: { for: 10m } }
  - { at: "Mon 09:30:07", freeze: host3 }
ends: Mon 09:37
expect:
  - { at: "Mon 09:20", stopped: [300] }
  - { at: "Mon 09:36", running: [300] }
  - { from: "Mon 09:20", at_most: { starts: 1 }, of: [300] }
