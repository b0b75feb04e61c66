# A simulated cluster for policies/on-demand: a Friday afternoon, and a render that runs into the night. Somebody who
# plays in the evening is a story: tests/stories/doors/a-packet-for-the-gaming-vm.yaml.
cluster: on-demand-home
start: 2026-11-27T15:00:00Z          # 16:00 in Vienna

hosts:
  - { name: mini, votes: 3, mac: "a8:a1:59:00:02:01", memory_gib: 16, cores: 4, always_on: true, starts_with_power: true }
  - { name: gamer, votes: 1, mac: "a8:a1:59:00:02:02", memory_gib: 64, cores: 16, state: off }
  - { name: farm, votes: 1, mac: "a8:a1:59:00:02:03", memory_gib: 128, cores: 32, state: off, boot_seconds: 140 }

storages:
  - { name: local, content: "images,rootdir,iso,vztmpl,backup" }

guests:
  - { vmid: 100, kind: vm, name: automation, host: mini, memory_mib: 4096, onboot: true, disks: [{ storage: local, gib: 32 }] }
  - { vmid: 160, kind: vm, name: games, host: gamer, state: stopped, cores: 8, memory_mib: 32768, tags: [games], hostpci: ["0000:01:00.0"], disks: [{ storage: local, gib: 500 }] }
  - { vmid: 170, kind: vm, name: blender, host: farm, state: stopped, cores: 24, memory_mib: 65536, tags: [render], onboot: true, disks: [{ storage: local, gib: 200 }] }

script:
  - { after: 6h, load: { guest: 170, cpu: 95% } }
  - { after: 13h, load: { guest: 170, cpu: 1% } }
