# The policy names a check of the owner's own that says whether people work on host2 (`busy_while`).
# He has forgotten to write the check into spot.yaml. A check without a result counts as "in use".
# So host2 stays on after its window, and he is notified.
# At eight he takes the line out of the policy, and host2 sleeps.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, busy_while: [people] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 20:00"
    policy:
      hosts:
        host1: { tier: low }
        host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
        host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
ends: Mon 22:00
expect:
  - { from: "Mon 18:00", until: "Mon 19:59", on: [host2], running: { 101: host2 } }
  - { at: "Mon 19:00", shown: [busy_while], of: [host2] }
  - { at: "Mon 21:15", off: [host2], running: { 101: host1 } }
