# This is a race. host3 takes the vote shortly before the window of host2 closes, and has exactly two hours left then.
# The status must not expect host2 to take the vote back.
home: stock
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: afternoons, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
    - { name: evenings, hosts: [host3], run: [{ from: "18:00", to: "22:00" }] }
begins: Mon 17:00
ends: Mon 20:30
expect:
  - { at: "Mon 20:15", off: [host2], on: [host3] }
