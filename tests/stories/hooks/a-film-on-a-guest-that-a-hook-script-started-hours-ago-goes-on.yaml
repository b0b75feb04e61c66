# The render VM is shut down at the end of its own window, and its hook script starts jellyfin. That start is no part of the
# power-off three hours later, which waits for the film.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on, snippets: ["local:snippets/card"] }]
guests:
  - { vmid: 310, kind: vm, name: render, host: host3, disks: [{ storage: nas }], config: { hookscript: "local:snippets/card" } }
  - { vmid: 311, kind: ct, name: jellyfin, host: host3, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: 310 }, prefer: [host3], otherwise: shutdown, run: [{ from: "10:00", to: "15:00" }] }
    - { match: { vmid: 311 }, otherwise: shutdown, in_use: wait }
  policies: [{ name: day, hosts: [host3], run: [{ from: "10:00", to: "18:00" }] }]
begins: Sat 10:30
events:
  - { at: "Sat 15:00:08", start_guest: 311 }
  - { at: "Sat 17:00", load: { guest: 311, cpu: 40%, network: 2 MB/s } }
  - { at: "Sat 18:45", load: { guest: 311, cpu: 0%, network: 0 kB/s } }
ends: Sat 20:00
expect:
  - { from: "Sat 15:05", until: "Sat 18:45", running: [311] }
  - { at: "Sat 19:55", off: [host3] }
