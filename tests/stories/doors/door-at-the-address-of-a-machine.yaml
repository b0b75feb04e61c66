# A client wakes the backup server at its own address, because spot can see its tasks. The door of a NAS whose use spot
# cannot see wakes nothing, and the owner is told. The client never stops calling, which costs one more wake.
home: reference
hosts: [{ name: host2, state: off }]
machines:
  - { name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }
  - { name: filer, state: off, mac: "a8:a1:59:00:00:08" }
settings:
  doors:
    backups: { host: backup, idle: 10m, address: 192.168.1.70, ports: 8007 }
    files: { host: filer, idle: 10m, address: 192.168.1.71, ports: 445 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
begins: Mon 19:40
events:
  - { at: "Mon 19:45", door: { name: backups, from: 192.168.1.7, mounted: true } }
  - { at: "Mon 19:45", door: files }
ends: Mon 21:00
expect:
  - { at: "Mon 19:48", on: [backup] }
  - { from: "Mon 20:35", off: [backup] }
  - { from: "Mon 19:41", off: [filer] }
  - { from: "Mon 19:41", until: "Mon 20:30", warned: [door_unusable] }
