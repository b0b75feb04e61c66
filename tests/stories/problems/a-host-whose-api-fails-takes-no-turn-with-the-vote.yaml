# host3 cannot go off, because its API has stopped. It gets no vote for that, which would put off the warning.
home: stock
hosts: [{ name: host3, pools: [{ name: tank }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103] }, otherwise: shutdown }]
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "07:00", to: "12:00" }] }
    - { name: hour, hosts: [host3], run: [{ from: "08:00", for: 1h }] }
begins: Mon 03:00
events:
  - { at: "Mon 08:30", api_down: { host: host3, for: 10h } }
ends: Mon 15:30
expect:
  - { from: "Mon 14:45", warned: [stays_on], of: [host3] }
