name: Something went wrong
description: spot did something that you did not expect, or failed to do something.
body:
  - type: markdown
    attributes:
      value: Please do not report a security hole here. docs/SECURITY.md says how to report one privately.
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
      description: Please include the day and the time, so that we can find it in the history.
    validations: { required: true }
  - type: textarea
    id: bundle
    attributes:
      label: Support bundle
      description: >-
        Run `spot history --bundle bundle.json` where spot is installed, and drag the file into this box.
        It contains no names, addresses or secrets, and lets us replay the problem on a simulated copy of
        your cluster. If spot cannot connect to your cluster, leave this empty, and paste its error above.
  - type: textarea
    id: log
    attributes:
      label: Debug log
      description: >-
        If you can repeat the problem, set `SPOT_OPTIONS="--log-level debug"` in /etc/default/spot, run
        `systemctl restart spot`, and repeat it. Then run `journalctl -u spot --since -30min >spot.log`, and
        drag that file into this box. For a single command, add `--log-level debug`. The log contains no
        secrets, but it does contain the names and addresses of your hosts and guests.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `spot --version` and of `pveversion`.
    validations: { required: true }
