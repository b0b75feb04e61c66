# An administrator reboots host2 through PVE inside its window, several times. It is away for seconds only, so that at
# least one of the reboots falls between two looks. Its VMs, which PVE stops for the reboot and does not start at boot,
# run again.
home: reference
hosts: [{ name: host2, boot_seconds: 8, api_seconds: 2 }]
guests:
  - { vmid: 131, kind: vm, name: web, host: host2, memory_mib: 2048, shutdown_seconds: 2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [131] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 11:10:21", reboot: host2 }
  - { at: "Mon 11:40:07", reboot: host2 }
  - { at: "Mon 12:10:14", reboot: host2 }
  - { at: "Mon 12:40:28", reboot: host2 }
ends: Mon 13:00
expect:
  - { at: "Mon 11:39", on: [host2], running: { 131: host2 } }
  - { at: "Mon 12:09", on: [host2], running: { 131: host2 } }
  - { at: "Mon 12:39", on: [host2], running: { 131: host2 } }
  - { at: "Mon 12:59", on: [host2], running: { 131: host2 } }
