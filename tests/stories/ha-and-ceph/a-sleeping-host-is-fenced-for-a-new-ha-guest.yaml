# The owner adds a guest of the sleeping host2 to HA as stopped. PVE fences host2 and moves the guest to host1. The owner is
# told of the fence, and the guest stays stopped, also in the next window.
home: reference
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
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
  - { at: "Mon 21:00", ha_state: { guest: 110, state: stopped } }
ends: Mon 22:20
expect:
  - { from: "Mon 20:30", stopped: [110] }
  - { warned: [host_fenced], of: [110] }
