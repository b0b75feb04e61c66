# host2 loses power in its window, and the HA manager recovers VM 130 on host0 while spot is being updated.
# No person has started the VM there, so host0 sleeps when the window closes.
home: reference
settings: { here: host1 }
hosts: [{ name: host0, mac: "a8:a1:59:00:00:10", memory_gib: 32, votes: 1 }, { name: host1, votes: 4 }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }], ha: started }
policy:
  timezone: Europe/Berlin
  hosts:
    host0: { tier: high, mac: "a8:a1:59:00:00:10", wake: { proven: true } }
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host0, host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 13:00
events:
  - { at: "Mon 17:30", cut: host2 }
  - { at: "Mon 17:31", service_down: 3m }
  - { at: "Mon 17:36", mains_back: host2 }
  - { at: "Mon 17:36", switch_on: host2 }
ends: Mon 19:00
expect:
  - { at: "Mon 17:35", running: { 130: host0 } }
  - { at: "Mon 18:55", running: [130], off: [host0] }
