# host3 does not wake, because its address in the policy is wrong. After the correction spot tries again at once,
# however
# long the retry interval has become.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:33", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 09:00"
    policy:
      timezone: Europe/Berlin
      hosts:
        host1: { tier: low }
        host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
        host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
      policies:
        - { name: day, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
ends: Mon 09:30
expect:
  - { at: "Mon 08:55", off: [host3], told: [host3] }
  - { at: "Mon 09:05", on: [host3] }
