name: tools
description: Installs Go and Node in the Debian container of a job.
runs:
  using: composite
  steps:
    # The container runs as root, but the runner's user owns the checkout.
    - run: git config --global --add safe.directory '*'
      shell: bash
    - uses: actions/setup-go@v6
      with: {go-version-file: .ci/go-version}
    - uses: actions/setup-node@v6
      with: {node-version: 20}
