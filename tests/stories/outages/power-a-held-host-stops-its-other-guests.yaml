# A pinned recorder keeps host2 on through an outage. The guests that would have stopped with the host stop all the same,
# each by its rule, but not the share that the recorder needs. They stay down until the mains are back.
home: reference
guests:
  - { vmid: 421, kind: vm, name: recorder, host: host2, memory_mib: 2048, needs: [424], disks: [{ storage: nas }] }
  - { vmid: 422, kind: ct, name: media, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 423, kind: vm, name: desktop, host: host2, memory_mib: 2048, disks: [{ storage: nas }] }
  - { vmid: 424, kind: ct, name: share, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: recorder }, pinned: true, needs: [share] }
    - { match: { name: media }, prefer: [host2], otherwise: shutdown, in_use: wait }
    - { match: { name: desktop }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }
    - { match: { name: share }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "20:00" }] }
    - { name: battery, hosts: [host2], rest_when: { is: "mains = battery", for: 5m } }
begins: Mon 09:30
events:
  - { at: "Mon 09:45", load: { guest: 422, cpu: 45% } }
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:20", service_down: 1m }
  - { at: "Mon 10:45", signal: { mains: online } }
ends: Mon 11:15
expect:
  - { running: { 421: host2, 424: host2 } }
  - { until: "Mon 10:04", running: [422, 423] }
  - { from: "Mon 10:10", until: "Mon 10:59", stopped: [422], saved: [423] }
  - { from: "Mon 11:08", running: [422, 423] }
  - { at_most: { starts: 1 }, of: [422] }
  - { warned: [outage_held], of: [host2] }
