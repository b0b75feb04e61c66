# The owner presses the power button of host3, whose `lease:` is 40 minutes. Nobody has told him that end.
# He is warned when half of the time is over.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 40m }
begins: Mon 18:30
events:
  - { at: "Mon 19:00", press: host3 }
ends: Mon 20:15
expect:
  - { until: "Mon 19:18", at_most: { notices: 0 } }
  - { from: "Mon 19:18", until: "Mon 19:30", warned: [goes_off], of: [host3] }
  - { at: "Mon 20:00", off: [host3] }
