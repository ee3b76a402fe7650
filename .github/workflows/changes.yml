name: changes
on:
  push: {branches: [main]}
  pull_request:
  workflow_call:
permissions: {contents: read}

jobs:
  # The core is one job, and the rest of each check whose inputs have changed is another job. A tag has no earlier commit to
  # compare with, so it gets every check.
  plan:
    runs-on: ubuntu-24.04
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v6
        with: {go-version-file: .ci/go-version}
      - id: list
        shell: bash
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          git cat-file -e "$BASE" || BASE=$(git rev-list --max-parents=0 HEAD | tail -n 1)
          steps=$({ .ci/checks tier core | paste -sd ' ' && .ci/checks changed "$BASE"; } | jq -cnR '[inputs]')
          echo "steps=$steps" >> "$GITHUB_OUTPUT"

  ci:
    needs: plan
    name: ${{ matrix.steps }} on ${{ matrix.runner }}
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04]
        steps: ${{ fromJSON(needs.plan.outputs.steps) }}
        include:
          - {runner: ubuntu-24.04-arm, steps: kernels test-rust conformance}
    runs-on: ${{ matrix.runner }}
    # The tests need Debian's packages, and the privilege to create namespaces and TAP devices. In the host's
    # cgroup namespace, they can create a cgroup with a CPU limit. Rust is pinned, so that a new lint fails no change.
    container: {image: 'rust:1.100-bookworm', options: --privileged --init --cgroupns=host}
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0} # The earlier releases are built from the history.
      - uses: ./.github/actions/tools
      - run: .ci/run ${{ matrix.steps }}

  # This job does what a newcomer does, with only Go, git and make, and without root. See also macos.yml.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v6
        with: {go-version-file: .ci/go-version}
      - run: make demo test test-long DEMO_FLAGS=--aggregate
