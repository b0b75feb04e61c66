# .github/workflows/policies.yaml (or .gitea/workflows, .forgejo/workflows) of the repository with your
# policies: every push is checked. GitHub shows an error beside its line, others in the job's log. The
# runner needs the `spot` program; here it is in the repository as a Debian package.
name: policies
on: [push, pull_request]
jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - run: sudo apt-get install --yes ./spot.deb
      - run: spot check --format github policies
      - name: Show what the pull request changes in its summary
        if: github.event_name == 'pull_request'
        run: spot check --against "origin/$GITHUB_BASE_REF" policies >> "$GITHUB_STEP_SUMMARY"
