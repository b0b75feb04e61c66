# The inverter does not respond at night. The first warning names the line that silences it, and the owner adds it.
home: reference
settings: { signals: { solar: 0 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: sun, hosts: [host3], when: "solar > 800" }]
begins: Mon 17:00
events:
  - { at: "Mon 18:00", signal: { solar: null } }
  - { at: "Tue 07:00", signal: { solar: 0 } }
  - { at: "Tue 09:00", policy: { accept: [{ problem: signal_unread, of: host3 }] } }
  - { at: "Tue 18:00", signal: { solar: null } }
ends: Tue 21:00
expect:
  - { until: "Mon 21:00", warned: [signal_unread], of: [host3] }
  - { from: "Tue 09:00", at_most: { notices: 0 } }
