# The host loses power seconds after a guest was started. When it is back, PVE still shows its old report with an
# uptime of seconds. That is no new start: the guest is started again.
home: reference
hosts:
  - { name: host2, boot_seconds: 30, api_seconds: 5, report_seconds: 10 }
guests:
  - { vmid: 130, kind: vm, name: app, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", up: 130 }
  - { at: "Mon 09:20:12", cut: host2 }
  - { at: "Mon 09:20:13", mains_back: host2 }
ends: Mon 09:40
expect:
  - { at: "Mon 09:35", running: { 130: host2 } }
