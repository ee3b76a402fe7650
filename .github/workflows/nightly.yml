name: nightly
on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
permissions: {contents: read}
concurrency: nightly # Each night adds to the results of the night before.

jobs:
  # Every step of scripts/nightly.sh gets a job. The check "large" needs 20 GiB of memory, so it runs only
  # if the repository's variable NIGHTLY_RUNNER names a large runner.
  plan:
    runs-on: ubuntu-24.04
    outputs:
      large: ${{ steps.list.outputs.large }}
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        env:
          LARGE_RUNNER: ${{ vars.NIGHTLY_RUNNER }}
        run: |
          large=$(.ci/checks large | jq -cnR '[inputs]')
          steps=$(scripts/nightly.sh list | jq -cnR --argjson large "$large" '[inputs] - if env.LARGE_RUNNER == "" then $large else [] end')
          echo "large=$large" >> "$GITHUB_OUTPUT"
          echo "steps=$steps" >> "$GITHUB_OUTPUT"

  step:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.plan.outputs.steps) }}
    runs-on: ${{ contains(fromJSON(needs.plan.outputs.large), matrix.step) && vars.NIGHTLY_RUNNER || 'ubuntu-24.04' }}
    container: {image: 'rust:1.100-bookworm', options: --privileged --init --cgroupns=host} # as in changes.yml
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0}
      - uses: ./.github/actions/tools
      - run: .ci/prepare ${{ matrix.step }}
      - run: scripts/nightly.sh run ${{ matrix.step }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: 'step-${{ matrix.step }}', path: nightly/partial}

  # This job joins the steps into a night, which counts for a release. Its summary shows the last three nights.
  night:
    needs: step
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/cache/restore@v5
        with: {path: nightly, key: 'nights-${{ github.run_id }}-${{ github.run_attempt }}', restore-keys: nights-}
      - uses: actions/download-artifact@v8
        with: {pattern: step-*, path: '${{ runner.temp }}/steps'}
      - run: scripts/nightly.sh collect "$RUNNER_TEMP"/steps/*
        if: ${{ !cancelled() }}
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() }}
        with: {path: nightly, key: 'nights-${{ github.run_id }}-${{ github.run_attempt }}'}
      - run: scripts/nightly.sh report | sed 's/^/    /' >> "$GITHUB_STEP_SUMMARY"
        if: ${{ !cancelled() }}
