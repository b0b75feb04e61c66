# host3 is woken an hour before its window at noon (`ahead`). Anna's lease ends at a quarter past eleven.
# It is not powered off, only to be woken at once.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", ahead: 1h }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: noon, hosts: [host3], run: [{ from: "0 12 * * *", for: 2h }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:30", up: host3, for: 1h45m, by: anna }
ends: Mon 16:00
expect:
  - { from: "Mon 09:35", until: "Mon 13:55", on: [host3] }
  - { from: "Mon 09:35", until: "Mon 13:55", at_most: { shutdowns: 0 }, of: [host3] }
  - { at: "Mon 14:45", off: [host3] }
