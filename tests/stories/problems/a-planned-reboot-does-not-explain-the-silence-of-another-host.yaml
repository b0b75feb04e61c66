# The drained host2 is slow to reboot, as its policy allows. Meanwhile host1 hangs, and no host responds any more.
# That is reported after the usual ten minutes, and not only when host2 should be back.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", boot_within: 40m, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:30
events:
  - { at: "Mon 18:00", drain: host2 }
  - { at: "Mon 18:19", boot_slow: { host: host2, by: 35m } }
  - { at: "Mon 18:20", reboot: host2 }
  - { at: "Mon 18:26", crash: host1 }
ends: Mon 18:50
expect:
  - { from: "Mon 18:26", until: "Mon 18:48", warned: [unseen] }
