# Guests with hours of their own, batch work, a guest behind a door and one that a packet wakes are all restored under new
# numbers. Some copies have the name of their original, others its tags and its MAC address. Only the originals are started.
home: reference
guests:
  - { vmid: 110, kind: vm, name: office, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped, tags: [hours], config: { net0: "virtio=BC:24:11:AA:00:01,bridge=vmbr0" } }
  - { vmid: 111, kind: vm, name: render, host: host2, memory_mib: 1024, disks: [{ storage: nas }], tags: [batch], config: { net0: "virtio=BC:24:11:AA:00:02,bridge=vmbr0" } }
  - { vmid: 112, kind: vm, name: wiki, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped }
  - { vmid: 113, kind: vm, name: games, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped, config: { net0: "virtio=BC:24:11:AA:00:03,bridge=vmbr0" } }
settings: { doors: { wiki: { guest: wiki, idle: 20m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: hours }, otherwise: shutdown, run: [{ from: "16:00", to: "19:00" }] }
    - { match: { tag: batch }, prefer: [host2], preemptible: true }
    - { match: { name: games }, otherwise: shutdown, knock: true }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
    - { name: later, hosts: [host2], run: [{ from: "22:00", to: "23:40" }] }
begins: Mon 15:00
events:
  - { at: "Mon 15:20", create_guest: { vmid: 910, kind: vm, name: office, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped, tags: [hours], config: { net0: "virtio=BC:24:11:AA:00:01,bridge=vmbr0" } } }
  - { at: "Mon 15:20", create_guest: { vmid: 911, kind: vm, name: render-test, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped, tags: [batch], config: { net0: "virtio=BC:24:11:AA:00:02,bridge=vmbr0" } } }
  - { at: "Mon 15:20", create_guest: { vmid: 912, kind: vm, name: wiki, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped } }
  - { at: "Mon 15:20", create_guest: { vmid: 913, kind: vm, name: games, host: host2, memory_mib: 1024, disks: [{ storage: nas }], state: stopped, config: { net0: "virtio=BC:24:11:AA:00:03,bridge=vmbr0" } } }
  - { at: "Mon 16:00", door: wiki }
  - { at: "Mon 16:00", knock: 113 }
  - { at: "Mon 16:15", up: 912, for: 1h }
ends: Mon 16:30
expect:
  - { from: "Mon 15:21", until: "Mon 16:14", stopped: [910, 911, 912, 913] }
  - { at: "Mon 16:10", running: [110, 111, 112, 113], told: [910, 911, 912, 913] }
  - { at: "Mon 16:20", running: [912] }
