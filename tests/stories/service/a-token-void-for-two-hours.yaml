# The API token expires just before host2 is woken for its window. host2 starts, but spot cannot see it.
# At ten the token is renewed. host2 is on, and it was the packet that woke it.
# The missing observation does not count as a failed wake: host2 sleeps at noon, and wakes for the window at two.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8,14 * * Mon-Fri", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:55", token_expires: "root@pam!full" }
  - { at: "Mon 10:00", token_renewed: "root@pam!full" }
ends: Mon 19:30
expect:
  - { from: "Mon 08:15", until: "Mon 11:55", on: [host2] }
  - { from: "Mon 12:45", until: "Mon 13:40", off: [host2] }
  - { from: "Mon 14:15", until: "Mon 17:55", on: [host2] }
  - { at: "Mon 18:45", off: [host2] }
