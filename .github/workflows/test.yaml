# Runs the tests on each push and pull request, and for the release workflow before it publishes.
name: test
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  # Format, Clippy, and the advisories, licences and sources of the dependencies. These take
  # minutes, so the tests start only if they pass.
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: docker.io/library/rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v7
      - run: rustup component add rustfmt clippy
      - run: cargo fmt --all --check
      # It also keeps the installed cargo-deny.
      - uses: Swatinem/rust-cache@v2
      - run: cargo clippy --locked --workspace --all-targets -- -D warnings
      - run: command -v cargo-deny || cargo install --locked cargo-deny
      - run: cargo deny check

  test:
    needs: lint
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
      - uses: Swatinem/rust-cache@v2
        with: { cache-on-failure: true }
      - run: bash .ci/run
