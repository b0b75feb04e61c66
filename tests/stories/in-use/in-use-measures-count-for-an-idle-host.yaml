# host2 sleeps early when it is idle. Frigate is always busy and a cron job has spikes, but only the music is use.
home: pair
guests:
  - { vmid: 103, kind: ct, name: music, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 104, kind: ct, name: frigate, host: host2, memory_mib: 512, disks: [{ storage: nas }], cores: 8 }
  - { vmid: 105, kind: ct, name: wiki, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 9m } }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, idle: { below: 10%, for: 15m } }
  guests:
    - { match: { name: music }, otherwise: shutdown, in_use: { traffic: 20 kB/s } }
    - { match: { name: frigate }, otherwise: shutdown, in_use: ignore }
    - { match: { name: wiki }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 19:00
events:
  - { at: "Fri 19:01", load: { guest: 104, cpu: 70% } }
  - { at: "Fri 19:06", load: { guest: 103, network: 40 kB/s } }
  - { at: "Fri 19:40", load: { guest: 103, network: 0 kB/s } }
ends: Fri 20:10
expect:
  - { until: "Fri 19:54", running: [103] }
  - { from: "Fri 20:05", off: [host2] }
