# The desktop is in use when its window closes, so it is not hibernated. A drain does not wait for it.
home: reference
hosts: [{ name: host2, state: on }]
guests: [{ vmid: 200, kind: vm, name: desktop, host: host2, memory_mib: 512, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
  guests: [{ match: { vmid: 200 }, prefer: [host2], otherwise: { hibernate: { else: shutdown } }, in_use: wait }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 16:30
events: [{ at: "Mon 17:40", load: { guest: 200, cpu: 50% } }, { at: "Mon 18:40", drain: host2, yes: true }]
ends: Mon 19:00
expect: [{ until: "Mon 18:39", running: [200] }, { at: "Mon 18:55", saved: [200] }]
