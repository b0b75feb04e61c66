# A guest with a cron job every five minutes reaches the limit of the wait. That is announced once, although the guest is
# quiet between its jobs.
home: pair
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 200, kind: vm, name: nextcloud, host: host2, cores: 2, state: stopped, onboot: true, disks: [{ storage: nas }], spikes: { every: 5m, for: 40s, cpu: 28% } }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: { at_most: 6h } }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "07:00", to: "23:30" }] }
begins: Mon 06:00
ends: Tue 06:30
expect:
  - { warned: [goes_off], at_most: { notices: 1 }, of: [200] }
