# The pvestatd of host2 hangs, so the cluster goes on showing a guest as stopped that spot has started. The host's own
# list is newer, and the guest is not started a second time.
# This story needs the close pace.
home: reference
hosts:
  - { name: host2, state: on }
guests:
  - { vmid: 300, kind: vm, name: batch, host: host1, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [300] }, prefer: [host2], preemptible: true }
    - { match: { vmid: [101] }, prefer: [host2, host1] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 9 * * Mon-Fri", for: 10h }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:00", figures_freeze: { host: host2, for: 270s } }
ends: Mon 09:20
expect:
  - { from: "Mon 09:02", until: "Mon 09:20", running: { 300: host2 } }
  - { at_most: { starts: 1 }, of: [300] }
