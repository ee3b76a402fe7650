name: tools
description: Installs Go, Node.js, GCC, Python and micromamba in the Debian container of a job.
runs:
  using: composite
  steps:
    # The container runs as root, but the runner's user owns the checkout.
    - run: git config --global --add safe.directory '*'
      shell: bash
    - uses: actions/setup-go@v6
      with: {go-version-file: .ci/go-version}
    - uses: actions/setup-node@v6
      with: {node-version: 26}
    - uses: mamba-org/setup-micromamba@v3
    # Debian's GCC and Python are too old, and the builds of actions/setup-python need Ubuntu's C library.
    - run: |
        micromamba create -q -y -p "$RUNNER_TEMP/tools" -c conda-forge gcc=16 "python=$(cat .python-version)"
        ln -s "$RUNNER_TEMP"/tools/bin/{cc,gcc,python3} /usr/local/bin
      shell: bash
