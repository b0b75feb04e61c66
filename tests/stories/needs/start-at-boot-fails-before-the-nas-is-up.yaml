# After the power button PVE cannot start the guest, because its NAS is still booting. spot starts it later.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", boot_seconds: 150 }]
storages: [{ name: tank, kind: nfs, shared: true, hosts: [host3], served_by: filer }]
guests: [{ vmid: 160, kind: vm, name: work, host: host3, state: stopped, onboot: true, disks: [{ storage: tank }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true }, serves: [{ storage: tank, busy_when: guests }] }
begins: Mon 12:00
events: [{ at: "Mon 14:00", press: host3 }]
ends: Mon 15:00
expect:
  - { at: "Mon 14:30", running: { 160: host3 } }
