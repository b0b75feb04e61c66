# The owner has lowered the expected votes and forgotten that. spot warns, and sees when they are right again.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 16:30
events:
  - { at: "Mon 17:00", expected_votes: 4 }
  - { at: "Mon 19:00", expected_votes: 5 }
ends: Mon 20:00
expect:
  - { from: "Mon 18:00", until: "Mon 18:30", warned: [votes_in_disorder] }
  - { at: "Mon 20:00", off: [host2] }
