# A guest of the HA manager is shut down during the day. In the evening spot moves it, stopped, so that host3 can sleep.
home: reference
hosts: [{ name: host3, state: on }]
guests: [{ vmid: 152, kind: vm, host: host3, ha: started, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [152] }, prefer: [host3, host1] }]
  policies: [{ name: day, hosts: [host2, host3], run: [{ from: "09:00", to: "17:00" }] }]
begins: Mon 12:30
events: [{ at: "Mon 16:00", stop_guest: 152 }]
ends: Mon 17:40
expect:
  - { at: "Mon 17:40", off: [host3], stopped: [152], told: [152] }
