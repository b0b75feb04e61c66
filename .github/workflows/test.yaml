# Runs all tests on each push and pull request, and for the release workflow before it publishes.
name: test
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # As root on Debian 12, like a PVE host: the tests install Debian's packages, and create network
    # namespaces.
    container:
      image: docker.io/library/rust:1.95-bookworm
      options: --privileged --init --shm-size 1g
    steps:
      - uses: actions/checkout@v7
      - name: Git trusts the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run
