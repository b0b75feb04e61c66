# After a freeze, spot starts the guests that went off with their host, although nothing needs the host.
# The HA manager is slow with the VM, which will keep the host on. The container is not stopped meanwhile.
home: single
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { vmid: [100] }, otherwise: shutdown }
    - { match: { vmid: [101] }, otherwise: { hibernate: { else: keep-awake } } }
  policies: [{ name: hourly, hosts: [host1], run: [{ from: "0 8-10 * * *", for: 25m }] }]
begins: Mon 08:30
events:
  - { at: "Mon 09:58", press: host1 }
  - { at: "Mon 10:02", press: host1 }
  - { at: "Mon 10:02:02", freeze: host1 }
  - { at: "Mon 10:25:30", unfreeze: host1 }
ends: Mon 10:35
expect:
  - { at: "Mon 10:34", running: [100, 101] }
  - { from: "Mon 10:20", at_most: { shutdowns: 0 } }
