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
    # A pull request from a branch of this repository is already tested by its push.
    if: github.event_name != 'pull_request' || github.event.pull_request.head.repo.full_name != github.repository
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
      # A newer cargo-deny may need a newer Rust than this image has.
      - run: cargo install --locked cargo-deny --version 0.22.3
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
