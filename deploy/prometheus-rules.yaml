# Alerts on spot for Prometheus: `rule_files: [prometheus-rules.yaml]`, and a scrape of the page's
# address:
#
#   scrape_configs:
#     - job_name: spot
#       static_configs: [{ targets: ["host1:8010"] }]
#       authorization: { credentials_file: /etc/prometheus/spot-token }
#
# That file has an API token of spot.yaml, for which reading is enough:
#
#   page: { tokens: { prometheus: { file: prometheus-token, read_only: true } } }
#
# The notices of spot itself (`notices:` in spot.yaml) need no Prometheus; the first two rules here cover
# what it cannot report itself.
groups:
  - name: spot
    rules:
      - alert: SpotAbsent
        expr: absent(spot_last_turn_timestamp_seconds)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: spot does not answer
          description: Nobody wakes hosts or puts them to sleep, and what is under way is not watched.
      - alert: SpotStuck
        expr: time() - spot_last_turn_timestamp_seconds > 300
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: spot's last turn is {{ $value | humanizeDuration }} old
          description: It answers, and does not look. A turn is due every 30 s.
      - alert: SpotInTrouble
        expr: spot_trouble == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: spot runs and does not act
          description: "`spot status` says what is wrong and how to mend it."
      - alert: ClusterNotQuorate
        expr: spot_quorate == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The cluster has lost its quorum
          description: "`spot quorum` shows whose votes are missing."
      - alert: HostMissing
        expr: spot_host_state{state="missing"} == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.host }} vanished"
          description: It did not leave in order. spot counts it as down, not as asleep.
      - alert: WakeFailed
        expr: increase(spot_wakes_failed_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.host }} did not wake"
          description: "`spot why {{ $labels.host }}` says what was tried."
      - alert: PolicyRefused
        expr: spot_policy_refused == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A newer policy was refused
          description: The last good one stays in force. `spot check` shows every fault.
      - alert: PoliciesNotReached
        expr: spot_policy_unreached == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The repository of the policies is not reached
          description: The last good policy stays in force. `spot doctor` says why, and what mends it.
      - alert: CertificateNotBelieved
        expr: increase(spot_api_requests_total{outcome="untrusted"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A host shows a certificate that spot.yaml does not know
          description: PVE renews its certificates about every two years. `spot doctor` shows the new pin.
      - alert: UrgentProblem
        expr: spot_problems{severity="urgent", accepted="false"} > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: spot reports an urgent problem ({{ $labels.code }})
          description: "`spot status` shows the problem and its remedy."
      - alert: OpenProblem
        expr: spot_problems{severity="warning", accepted="false"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: spot reports a problem ({{ $labels.code }})
          description: "`spot status` shows the problem and its remedy. `accept` in the policy silences it."
