# The owner shuts the guests of host2 down in bulk just before host3 is due to sleep. Its HA guest is skipped.
# host2 stays on and keeps its vote, so host3 sleeps on time.
home: equals
shutdown_policy: migrate
hosts:
  - { name: host3, state: off }
guests: [{ vmid: 150, kind: vm, name: db, host: host2, ha: started, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: render, hosts: [host3], run: [{ from: "10:00", for: 2h }] }]
  quorum: { spare: 0 }
begins: Mon 09:55
events: [{ at: "Mon 11:58", bulk_shutdown: { host: host2 } }]
ends: Mon 12:08
expect:
  - { at: "Mon 12:08", off: [host3], running: { 150: host2 } }
  - { warned: [ha_no_spare_vote] }
