# host2 loses power after the API token has expired. host1 answers with an error, so it is known to be on.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01" }, { name: host2, starts_with_power: false }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events:
  - { at: "Mon 10:10", token_expires: "root@pam!full" }
  - { at: "Mon 10:20", cut: host2 }
  - { at: "Mon 10:25", mains_back: host2 }
  - { at: "Mon 10:30", up: [host1, host2], for: 1h }
ends: Mon 11:00
expect:
  - { from: "Mon 10:35", on: [host2] }
  - { from: "Mon 10:00", warned: [unseen] }
  - { from: "Mon 10:10", at_most: { notices: 0 }, of: [host1, host2] }
