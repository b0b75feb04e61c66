# The owner takes a lease to update Ollama, and stops and starts that container. The restart changes no end, so host3
# sleeps after the lease.
home: stock
guests:
  - { vmid: 131, kind: ct, name: ollama, host: host3, state: stopped, onboot: true, memory_mib: 8192, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
  guests:
    - { match: { name: ollama }, prefer: [host3], otherwise: shutdown }
begins: Mon 19:30
events:
  - { at: "Mon 20:00", up: host3, for: 1h, because: updates }
  - { at: "Mon 20:20", stop_guest: 131 }
  - { at: "Mon 20:22", start_guest: 131 }
ends: Tue 02:00
expect:
  - { at: "Mon 20:50", running: [131] }
  - { from: "Mon 21:45", off: [host3] }
