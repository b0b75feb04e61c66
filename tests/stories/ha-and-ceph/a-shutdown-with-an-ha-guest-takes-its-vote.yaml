# host2 is shut down by its button just before host3 is due to sleep, and its HA guest runs on for minutes.
# That is a real shutdown although a guest runs, so host3 stays on.
home: equals
shutdown_policy: migrate
hosts:
  - { name: host3, state: off }
guests: [{ vmid: 150, kind: vm, name: db, host: host2, ha: started, shutdown_seconds: 150, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: render, hosts: [host3], run: [{ from: "10:00", for: 2h }] }]
  quorum: { spare: 0 }
begins: Mon 09:00
events: [{ at: "Mon 11:59:00", press: host2 }]
ends: Mon 12:30
expect:
  - { at_most: { seconds_without_quorum: 0 } }
  - { from: "Mon 11:59", on: [host3] }
  - { warned: [ha_no_spare_vote] }
  - { warned: [low_absent], of: [host2] }
