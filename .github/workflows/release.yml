name: release
on:
  push: {tags: ['v*']}
permissions: {contents: read}

jobs:
  checks:
    uses: ./.github/workflows/changes.yml

  # A regression in speed, or a published figure that no longer holds, blocks the release.
  measure:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0} # The last release is built from the history.
      - uses: actions/setup-go@v6
        with: {go-version-file: .ci/go-version}
      - run: make measure

  # The result is not signed. A maintainer builds the same bytes with --sign-key, and publishes them.
  build:
    needs: [checks, measure]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with: {go-version-file: .ci/go-version, cache: false}
      - run: scripts/build_release.sh --scan strict
      - uses: actions/upload-artifact@v7
        with: {name: dist, path: dist}
