name: nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions: {contents: read}

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        steps: [race kernels cross arm64 demo release, avx512 rust-arm64, rust, fuzz, gates, gpu-races aggregate span kubernetes]
    # gate-attached needs 20 GiB of memory, so the repository's variable should name a large runner.
    runs-on: ${{ vars.NIGHTLY_RUNNER || 'ubuntu-24.04' }}
    container: {image: 'rust:1-bookworm', options: --privileged --init}
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/prepare nightly
      - run: scripts/nightly.sh run ${{ matrix.steps }}
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: 'logs-${{ strategy.job-index }}', path: nightly}

  # '.ci/run test' permits no skipped test, but these runners lack the cgroup version 1 that one test needs.
  test:
    runs-on: ubuntu-24.04
    container: {image: 'rust:1-bookworm', options: --privileged --init}
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/tools
      - run: .ci/prepare test && make test

  macos:
    runs-on: macos-15
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - run: make test-rust
