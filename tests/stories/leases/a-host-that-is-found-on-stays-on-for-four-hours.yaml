# host3 is on outside its window when spot first runs. It gets a lease, and is never said to be unneeded.
home: stock
hosts: [{ name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: mornings, hosts: [host3], run: [{ from: "08:00", to: "12:00" }] }
begins: Mon 16:00
ends: Mon 20:30
expect:
  - { from: "Mon 16:00", until: "Mon 19:58", on: [host3] }
  - { at: "Mon 20:25", off: [host3] }
  - { warned: [found_on], of: [host3] }
