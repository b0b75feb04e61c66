# The expected votes are too low, and then the report of the only running host fails for a while. That is no all-clear,
# so the warning is not sent a second time when the report can be read again.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 09:00
events:
  - { at: "Mon 09:00", expected_votes: 4 }
  - { at: "Mon 09:40", answers: { host: host1, path: /report, times: 4, how: { status: 596 } } }
  - { at: "Mon 11:00", expected_votes: 5 }
ends: Mon 11:30
expect:
  - { until: "Mon 09:40", warned: [votes_in_disorder] }
  - { from: "Mon 09:40", until: "Mon 11:00", at_most: { notices: 0 } }
