# The gaming VM is on host3, which is off. On Friday evening its owner taps the machine in Moonlight, which sends a
# magic packet for the VM's MAC address.
# host3 is woken and the VM started. He plays for two hours and a half and shuts Windows down.
# A quarter of an hour later host3 sleeps, as `idle:` says.
home: reference
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, tags: [games], hostpci: ["0000:01:00.0"] }
  - { vmid: 161, kind: vm, name: other, host: host3, state: stopped, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: games }, prefer: [host3], otherwise: shutdown, knock: true, idle: 15m }
    - { match: { any: true }, pinned: true, otherwise: shutdown }
  policies: []
begins: Fri 18:00
events:
  - { at: "Fri 18:30", knock: 161 }          # the policy does not mention this guest
  - { at: "Fri 20:00", knock: 160 }
  - { at: "Fri 20:00", knock: 160 }
  - { at: "Fri 22:30", stop_guest: 160 }
ends: Sat 02:00
expect:
  - { from: "Fri 18:00", until: "Fri 19:59", off: [host3] }
  - { from: "Fri 20:10", until: "Fri 22:29", running: { 160: host3 } }
  - { from: "Fri 22:30", stopped: [160] }
  - { from: "Fri 18:00", stopped: [161] }
  - { from: "Fri 22:40", until: "Fri 22:44", on: [host3] }
  - { from: "Fri 22:55", off: [host3] }
