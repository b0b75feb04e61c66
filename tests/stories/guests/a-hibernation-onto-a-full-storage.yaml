# The VM's state storage is thin, and is full although it reports free space. PVE only says "error -5", and leaves the VM
# running and locked. The owner is told which storage it is, makes room and unlocks the VM.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: small, kind: dir, content: images }]
guests:
  - { vmid: 141, kind: vm, name: desk, host: host3, onboot: true, disks: [{ storage: nas }], config: { vmstatestorage: small } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: 141 }, prefer: [host3], otherwise: { hibernate: { else: shutdown } } }]
  policies: [{ name: mornings, hosts: [host3], run: [{ from: "09:00", for: 1h }] }]
begins: Mon 08:30
events:
  - { at: "Mon 09:30", state_storage_full: 141 }
  - { at: "Mon 17:00", unlock_guest: 141 }
ends: Mon 17:30
expect:
  - { from: "Mon 09:10", until: "Mon 16:59", running: [141], warned_of: [host3] }
  - { at: "Mon 17:20", off: [host3], saved: [141] }
