# For `promtool test rules`: problems raise an alert, but remarks, accepted problems and lasting blocks do not.
rule_files: [../deploy/prometheus-rules.yaml]
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series:
      - { series: spot_last_turn_timestamp_seconds, values: 0+300x320 }
      - { series: 'spot_holds{code="never_together"}', values: 1+0x320 }
      - { series: 'spot_problems{code="never_together", severity="remark", accepted="false"}', values: 1+0x320 }
      - { series: 'spot_problems{code="stays_on", severity="warning", accepted="true"}', values: 1+0x320 }
      - { series: 'spot_problems{code="backup_lost", severity="warning", accepted="false"}', values: 1+0x320 }
      - { series: 'spot_problems{code="socket_off", severity="urgent", accepted="false"}', values: 1+0x320 }
    promql_expr_test:
      - expr: count by (code, severity) (ALERTS{alertstate="firing"})
        eval_time: 26h
        exp_samples:
          - { labels: '{code="backup_lost", severity="warning"}', value: 1 }
          - { labels: '{code="socket_off", severity="critical"}', value: 1 }
