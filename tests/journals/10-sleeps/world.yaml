# The home as the journal left it.
start: 2030-01-07T14:00:00Z
hosts:
  - { name: host1, votes: 4, always_on: true, starts_with_power: true }
  - { name: host2, mac: "a8:a1:59:00:00:02", starts_with_power: true }
  - { name: host3, mac: "a8:a1:59:00:00:03", starts_with_power: true }
  - { name: host4, mac: "a8:a1:59:00:00:04", state: off, boot_seconds: 60 }
machines: [{ name: filer, mac: "a8:a1:59:00:00:05", boot_seconds: 60 }]
storages:
  - { name: nas, shared: true, kind: nfs, content: "images,rootdir,backup" }
  - { name: films, shared: true, kind: nfs, served_by: filer, hosts: [host1] }
  - { name: lun, shared: true, kind: iscsi }
  - { name: volumes, shared: true, kind: lvm, base: lun }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, onboot: true }
  - { vmid: 200, kind: vm, name: games, host: host2, onboot: true, cores: 2 }
  - { vmid: 300, kind: ct, name: camera, host: host3, onboot: true, cores: 2 }
  - { vmid: 400, kind: ct, name: archive, host: host4, state: stopped }
backups: [{ id: evening, schedule: "18:00", storage: nas, vmid: "400", node: host4, lasts: 10m }]
tokens: [{ id: "spot@pve!spot", secret: "11111111-2222-3333-4444-555555555555" }]
script:
  - { after: 0s, load: { guest: 200, cpu: 18% } }
  - { after: 0s, load: { guest: 300, cpu: 30% } }
