# A tag such as v0.4.0 releases Debian packages with their checksums, a container image and the
# compose.yaml that runs it. Each architecture is built on a machine of its own kind.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: write
  packages: write

env:
  VERSION: ${{ github.ref_name }}

jobs:
  # A wrong tag fails at once, and not after hours of tests.
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
      - name: The tag is the version of the program
        run: grep -qx "version = \"${VERSION#v}\"" Cargo.toml
      - name: The changelog has its entry
        run: grep -qx "## ${VERSION#v}" CHANGELOG.md

  test:
    needs: version
    uses: ./.github/workflows/test.yaml

  # Installs, upgrades and removes the package under a real systemd, which a container cannot boot.
  package:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
      - name: Build the program on Debian 12, as for the release
        run: |
          docker run --rm --volume "$PWD:/spot" --workdir /spot docker.io/library/rust:1-bookworm \
            cargo build --locked --package spot --profile dist
      - name: Install what the test needs
        run: |
          sudo apt-get update
          sudo apt-get install --yes debootstrap debian-archive-keyring lintian systemd-container
          rustup update stable
      - name: On Debian 12, as in PVE 8
        run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" PACKAGE_BUILD=no tests/run package --debian 12
      - name: On Debian 13, as in PVE 9
        run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" PACKAGE_BUILD=no tests/run package --debian 13

  # The suites that are too slow to run in full on each push.
  long:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        part: [stories --close, crash, storm, exhaustive, household, forecast, forecast --pairs, disturbances, laws, upkeep, mutants]
    runs-on: ubuntu-24.04
    # tests/run ends each part sooner, and then still prints its summary.
    timeout-minutes: 150
    permissions: { contents: read }
    container:
      image: docker.io/library/rust:1.95-bookworm
      options: --init --shm-size 1g
    steps:
      - uses: actions/checkout@v7
      - run: tests/run ${{ matrix.part }}

  # Wake-up packets with VLANs, bonds and Open vSwitch. It creates network namespaces.
  networks:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    container:
      image: docker.io/library/rust:1.95-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - run: tests/run networks

  # It pushes images, so it waits for all checks too.
  build:
    needs: [test, package, long, networks]
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
      # On Debian 12, whose glibc PVE 8 and later have.
      - name: Debian package
        run: |
          docker run --rm --volume "$PWD:/spot" --workdir /spot docker.io/library/rust:1-bookworm \
            deploy/package.sh "$ARCHITECTURE"
          dpkg-deb --extract target/debian/*.deb "$RUNNER_TEMP/deb"
          "$RUNNER_TEMP/deb"/usr/bin/spot --version | grep -F "(${GITHUB_SHA::8}"
          mkdir packages
          cp target/debian/*.deb packages/
      - uses: actions/upload-artifact@v7
        with: { name: "package-${{ matrix.architecture }}", path: packages }
      - name: Container image
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${VERSION#v}-$ARCHITECTURE"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"${{ github.token }}"
          docker build --file deploy/Containerfile --tag "$image" .
          docker run --rm "$image" --version
          docker push "$image"

  release:
    needs: build
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: { pattern: "package-*", path: release, merge-multiple: true }
      - name: One image for both architectures
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"${{ github.token }}"
          docker buildx imagetools create --tag "$image:${VERSION#v}" --tag "$image:latest" \
            "$image:${VERSION#v}-amd64" "$image:${VERSION#v}-arm64"
          sed "s|image: spot|image: $image:${VERSION#v}|; /^    build:/d" deploy/compose.yaml >release/compose.yaml
      - name: Checksums and release
        env: { GH_TOKEN: "${{ github.token }}" }
        run: |
          cd release
          sha256sum -- * >SHA256SUMS
          gh release create "$VERSION" --verify-tag --generate-notes -- *
