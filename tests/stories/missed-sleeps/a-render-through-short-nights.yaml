# A render takes 95 % for three days, under the README's rule and with a night of five hours. A wait that gives up on a guest that was never idle would end the render on its second night.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: blender, cores: 8, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies: [{ name: hours, hosts: [host2], run: [{ from: "06:00", to: "01:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:10", load: { guest: 200, cpu: 95% } }
  - { at: "Thu 20:00", load: { guest: 200, cpu: 1% } }
ends: Fri 06:00
expect:
  - { from: "Mon 17:10", until: "Thu 22:00", running: [200] }
  - { at: "Fri 02:00", off: [host2] }
  - { warned: [stays_on_daily], of: [host2] }
