# host3 is on for the backup of Ollama, which is stopped and locked, when a request reaches its door. The request
# keeps host3 on for the 20 minutes of the door, and Ollama starts when the backup has ended.
home: stock
settings:
  doors: { llm: { guest: 131, idle: 20m } }
storages:
  - { name: synology, kind: nfs, shared: true, content: backup }
guests:
  - { vmid: 131, kind: ct, name: ollama, host: host3, state: stopped, onboot: false, disks: [{ storage: local-lvm }] }
backups:
  - { id: nightly, schedule: "23:00", storage: synology, vmid: "131", lasts: 10m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
  guests:
    - { match: { name: ollama }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: backups, hosts: [host3], for_backups: { storage: synology, before: 5m } }
begins: Mon 18:00
events:
  - { at: "Mon 23:09", door: llm }
ends: Tue 00:30
expect:
  - { backed_up: [131] }
  - { from: "Mon 23:15", until: "Mon 23:28", running: [131] }
  - { at: "Tue 00:20", off: [host3] }
