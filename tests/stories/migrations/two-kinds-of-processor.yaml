# host3 has another processor than host1. Three VMs run there, two of them with the host's own type (cpu: host).
# The window closes. The plain VM moves live. The fast VM is shut down, as its rule says.
# The third has no such rule and would crash on host1. It keeps host3 on, and the owner is notified.
# At eight he allows its shutdown, and host3 sleeps. The VM with cpu: host on host1 never moves to host3.
home: reference
hosts:
  - { name: host3, state: on, processor: { model: "Intel(R) Core(TM) i5-13500", vendor: GenuineIntel, flags: "fpu vme de pse tsc msr avx2" } }
guests:
  - { vmid: 301, kind: vm, name: plain, host: host3, memory_mib: 1024, tags: [lab], disks: [{ storage: nas }], config: { cpu: x86-64-v2-AES } }
  - { vmid: 302, kind: vm, name: fast, host: host3, memory_mib: 1024, tags: [fast], disks: [{ storage: nas }], config: { cpu: "host,flags=+aes" } }
  - { vmid: 303, kind: vm, name: faster, host: host3, memory_mib: 1024, tags: [lab], disks: [{ storage: nas }], config: { cpu: host } }
  - { vmid: 304, kind: vm, name: homebody, host: host1, memory_mib: 1024, tags: [lab], disks: [{ storage: nas }], config: { cpu: host } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: fast }, prefer: [host3], otherwise: shutdown }
    - { match: { tag: lab }, prefer: [host3, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: lab, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 20:00"
    policy:
      guests:
        - { match: { tag: fast }, prefer: [host3], otherwise: shutdown }
        - { match: { vmid: [303] }, prefer: [host3], otherwise: shutdown }
        - { match: { tag: lab }, prefer: [host3, host1] }
        - { match: { any: true }, pinned: true }
ends: Tue 09:30
expect:
  - { running: { 304: host1 } }
  - { from: "Mon 18:00", until: "Mon 19:59", on: [host3], running: { 303: host3 } }
  - { at: "Mon 19:00", shown: [guest_stays], of: [host3] }
  - { at: "Mon 21:15", off: [host3], running: { 301: host1 } }
  - { at: "Tue 08:30", running: { 301: host3, 302: host3, 303: host3 } }
