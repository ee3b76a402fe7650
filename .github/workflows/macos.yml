# No Mac has passed these jobs yet, so they are apart from the workflows on which a release depends.
name: macos
on:
  push: {branches: [main]}
  pull_request:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions: {contents: read}

jobs:
  macos:
    runs-on: macos-15
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v6
        with: {go-version-file: .ci/go-version}
      - run: make demo test test-long DEMO_FLAGS=--aggregate
      - run: |
          rustup toolchain install 1.100 --component clippy,rustfmt
          rustup default 1.100
          make test-rust conformance
        if: ${{ !cancelled() && (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') }}
