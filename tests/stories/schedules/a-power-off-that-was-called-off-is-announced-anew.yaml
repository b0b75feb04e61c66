# anna asks for a guest just as the others have been stopped, and one of those stays down, because hers has its PCI card.
# Her lease ends while the service is down. That old stop is no power-off in progress, so she still gets her half hour.
home: single
guests:
  - { vmid: 101, hostpci: ["0000:01:00.0"] }
  - { vmid: 102, kind: vm, name: games, host: host1, state: stopped, memory_mib: 2048, hostpci: ["0000:01:00.0"] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host1], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 07:30
events:
  - { at: "Mon 18:00:28", up: 102, for: 3h, by: anna }
  - { at: "Mon 20:20", service_down: 45m }
ends: Mon 22:00
expect:
  - { at: "Mon 21:20", running: [102] }
  - { at: "Mon 21:50", off: [host1] }
  - { warned: [guest_waits], of: [101] }
