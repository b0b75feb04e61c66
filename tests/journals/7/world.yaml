# The home as the journal left it.
cluster: home
start: 2030-01-07T07:14:00Z
timezone: Europe/Berlin
hosts:
  - { name: host2, mac: "a8:a1:59:00:00:02", boot_seconds: 60 }
  - { name: host3, mac: "a8:a1:59:00:00:03", boot_seconds: 90 }
  - { name: host4, mac: "a8:a1:59:00:00:04", boot_seconds: 60, state: off }
  - { name: host1, votes: 22, mac: "a8:a1:59:00:00:01", memory_gib: 24, always_on: true }
  - { name: host5, mac: "a8:a1:59:00:00:05", boot_seconds: 60 }
  - { name: host6, mac: "a8:a1:59:00:00:06", boot_seconds: 60 }
  - { name: host7, mac: "a8:a1:59:00:00:07", boot_seconds: 110, state: off }
  - { name: host8, mac: "a8:a1:59:00:00:08", boot_seconds: 60 }
  - { name: host9, mac: "a8:a1:59:00:00:09", boot_seconds: 60 }
  - { name: host10, mac: "a8:a1:59:00:00:10", boot_seconds: 60 }
  - { name: host11, mac: "a8:a1:59:00:00:11", boot_seconds: 60 }
  - { name: host12, mac: "a8:a1:59:00:00:12", boot_seconds: 60 }
  - { name: host13, mac: "a8:a1:59:00:00:13", boot_seconds: 40, state: off }
  - { name: host14, mac: "a8:a1:59:00:00:14", boot_seconds: 40, state: off }
  - { name: host15, mac: "a8:a1:59:00:00:15", boot_seconds: 60, memory_gib: 128 }
  - { name: host16, mac: "a8:a1:59:00:00:16", boot_seconds: 60, plug: true }
  - { name: host17, mac: "a8:a1:59:00:00:19", boot_seconds: 60 }
  - { name: host18, mac: "a8:a1:59:00:00:20", boot_seconds: 60, pools: [{name: tank, scrubbed_days_ago: 80}], certificate: {ends_in_days: 8, acme: true, renewal_fails: true}, state: off }
  - { name: host19, mac: "a8:a1:59:00:00:21", boot_seconds: 60 }
  - { name: host20, mac: "a8:a1:59:00:00:99", boot_seconds: 60, state: off }
  - { name: host21, mac: "a8:a1:59:00:00:23", boot_seconds: 60, state: off }
  - { name: host22, mac: "a8:a1:59:00:00:24", boot_seconds: 40 }
machines:
  - { name: filer, mac: "a8:a1:59:00:00:17", boot_seconds: 60 }
storages:
  - { name: nas, shared: true, kind: nfs }
  - { name: attic, kind: pbs, content: backup, shared: true, served_by: host12 }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 101, kind: vm, name: cloud, host: host1, memory_mib: 10240, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 102, kind: vm, name: photos, host: host11, memory_mib: 6144, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: desk, host: host3, memory_mib: 1024, tags: [desk], disks: [{ storage: nas }] }
  - { vmid: 204, kind: vm, name: lab, host: host4, state: stopped, onboot: true, tags: [lab], hostpci: ["0000:01:00.0"] }
  - { vmid: 208, kind: vm, name: games, host: host8, tags: [games], disks: [{ storage: nas }] }
  - { vmid: 209, kind: vm, name: chat, host: host9, tags: [chat], disks: [{ storage: nas }] }
  - { vmid: 210, kind: ct, name: runner, host: host10, onboot: true, tags: [runner] }
  - { vmid: 213, kind: vm, name: mail, host: host1, memory_mib: 512, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 214, kind: ct, name: wiki, host: host1, memory_mib: 256, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 215, kind: vm, name: studio, host: host13, state: hibernated, onboot: true, tags: [studio], disks: [{ storage: nas }] }
  - { vmid: 217, kind: vm, name: large, host: host15, memory_mib: 102400, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 218, kind: ct, name: films, host: host13, state: stopped, config: { net0: "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:DA,ip=192.0.2.60/24" } }
  - { vmid: 219, kind: vm, name: shares, host: host17, onboot: true }
  - { vmid: 220, kind: vm, name: player, host: host17, onboot: true }
  - { vmid: 221, kind: vm, name: hobby, host: host19 }
  - { vmid: 222, kind: vm, name: chess, host: host3 }
  - { vmid: 223, kind: vm, name: cards, host: host3, state: stopped }
  - { vmid: 224, kind: vm, name: music, host: host22 }
  - { vmid: 225, kind: vm, name: quiz, host: host22, state: stopped }
  - { vmid: 226, kind: vm, name: radio, host: host22, state: stopped }
backups:
  - { id: nightly, schedule: "08:30", storage: attic, vmid: "100", lasts: 3h }
tokens:
  - { id: "spot@pve!spot", secret: "11111111-2222-3333-4444-555555555555" }
script:
  - { after: 0s, load: { guest: 101, memory: 100% } }
  - { after: 0s, load: { guest: 102, memory: 100% } }
