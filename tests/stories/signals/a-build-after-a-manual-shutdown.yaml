# host3 went off early because it was idle. Its owner switches it on at noon and off at one, to open it. A build comes
# at two.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, onboot: true, tags: [runner], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", idle: { below: 5%, for: 20m } }
  guests:
    - { match: { tag: runner }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: days, hosts: [host3], run: [{ from: "0 9 * * *", to: "0 18 * * *" }] }
    - { name: ci, hosts: [host3], when: "builds > 0" }
settings: { signals: { builds: 0 } }
begins: Mon 08:00
events:
  - { at: "Mon 12:00", press: host3 }
  - { at: "Mon 13:00", press: host3 }
  - { at: "Mon 14:00", signal: { builds: 1 } }
ends: Mon 17:00
expect:
  - { from: "Mon 13:15", until: "Mon 16:50", off: [host3] }
