# One of a dozen idle guests has a spike in every minute. That is no use, and delays the sleep by six minutes in all.
home: pair
guests:
  - { vmid: 110, kind: ct, name: app1, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 0m } }
  - { vmid: 111, kind: ct, name: app2, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 1m } }
  - { vmid: 112, kind: ct, name: app3, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 2m } }
  - { vmid: 113, kind: ct, name: app4, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 3m } }
  - { vmid: 114, kind: ct, name: app5, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 4m } }
  - { vmid: 115, kind: ct, name: app6, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 5m } }
  - { vmid: 116, kind: ct, name: app7, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 6m } }
  - { vmid: 117, kind: ct, name: app8, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 7m } }
  - { vmid: 118, kind: ct, name: app9, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 8m } }
  - { vmid: 119, kind: ct, name: app10, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 9m } }
  - { vmid: 120, kind: ct, name: app11, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 10m } }
  - { vmid: 121, kind: ct, name: app12, host: host2, memory_mib: 512, disks: [{ storage: nas }], spikes: { every: 12m, offset: 11m } }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: "app*" }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:40
events: []
ends: Fri 23:20
expect:
  - { until: "Fri 23:05:50", running: [110, 115, 121] }
  - { from: "Fri 23:12", off: [host2] }
