# While host2 sleeps, its VM is restored on host1 under another name and runs there. The original is not started beside it,
# and the owner is warned. It starts when the copy has been shut down.
home: reference
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host2, memory_mib: 1024, disks: [{ storage: nas }], config: { net0: "virtio=BC:24:11:AA:00:01,bridge=vmbr0" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [110] }, otherwise: shutdown }]
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
    - { name: later, hosts: [host2], run: [{ from: "22:00", to: "23:40" }] }
begins: Mon 15:00
events:
  - { at: "Mon 21:00", create_guest: { vmid: 910, kind: vm, name: cloud-test, host: host1, memory_mib: 1024, disks: [{ storage: nas }], config: { net0: "virtio=BC:24:11:AA:00:01,bridge=vmbr0" } } }
  - { at: "Mon 23:00", stop_guest: 910 }
ends: Mon 23:10
expect:
  - { from: "Mon 21:01", until: "Mon 22:59", running: [910], stopped: [110] }
  - { at: "Mon 23:05", running: [110] }
  - { warned: [guest_waits], of: [110] }
