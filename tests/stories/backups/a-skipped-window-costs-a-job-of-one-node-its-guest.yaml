# The job runs only on host2, within its window. That window is skipped, so the guest stays on host1, where PVE silently
# leaves it out.
home: reference
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: noon, schedule: "12:00", storage: nas, node: host2, vmid: "130", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host1] }]
  policies: [{ name: office, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:00
events:
  - { at: "Mon 20:00", skip: host2, yes: true }
ends: Tue 11:50
expect:
  - { from: "Mon 20:00", warned: [backup_missed], of: [130] }
