# It is created on a host that sleeps every night, so it never runs for a whole day.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 18:00", create_guest: { vmid: 201, kind: ct, name: library, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }], state: stopped, spikes: { every: 1m, for: 10s, cpu: 40% } } }
  - { at: "Mon 18:01", start_guest: 201 }
ends: Tue 06:00 +1w
expect:
  - { from: "Sun 23:30", until: "Mon 06:00", off: [host2] }
  - { from: "Mon 23:30 +1w", off: [host2] }
  # A person has started the guest, so the end of its first use is announced with a warning.
  - { until: "Tue 06:00", warned: [goes_off], of: [host2] }
