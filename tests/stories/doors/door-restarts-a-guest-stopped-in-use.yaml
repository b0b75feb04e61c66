# The owner shuts the media server down during a film, to repair it. The television asks again two minutes later and keeps
# asking. The guest stays off while the requests continue, as it does behind an HTTP door.
home: reference
hosts:
  - { name: host2, state: on }
  - { name: host3, state: off }
storages:
  - { name: local-lvm, kind: lvmthin, shared: false }
guests:
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
settings:
  doors:
    app: { guest: 111, idle: 20m, address: 192.168.1.60, ports: [8096] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: jellyfin }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
begins: Mon 15:00
events:
  - { at: "Mon 15:10", load: { guest: 111, network: 3 MB/s } }
  - { at: "Mon 15:55", door: { name: app, from: 192.168.1.40 } }
  - { at: "Mon 16:00", load: { guest: 111, network: 0 MB/s } }
  - { at: "Mon 16:00", stop_guest: 111 }
  - { at: "Mon 16:02", door: { name: app, from: 192.168.1.40 } }
  - { at: "Mon 16:06", door: { name: app, from: 192.168.1.40 } }
  - { at: "Mon 16:12", door: { name: app, from: 192.168.1.40 } }
ends: Mon 16:20
expect:
  - { from: "Mon 16:01", stopped: [111] }
