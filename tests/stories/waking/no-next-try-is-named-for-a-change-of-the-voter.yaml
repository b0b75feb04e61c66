# The cheaper host2 should take the vote from host3 for the night, but does not wake. As the morning window of host3 comes
# near, the change no longer pays and spot stops trying. So it must not have named a time for the next try.
home: stock
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host3], run: [{ from: "07:00", to: "01:00" }] }]
begins: Mon 20:00
events:
  - { at: "Mon 20:01", change_mac: { host: host2, mac: "a8:a1:59:00:00:22" } }
ends: Tue 06:30
expect:
  - { from: "Mon 23:05", on: [host3], off: [host2] }
  - { from: "Tue 00:30", warned: [wake_failing], of: [host2] }
