# This action hasn't run on GitHub yet.
name: Set up
description: Installs Go, micromamba and the npm packages, and puts the pinned programs on the PATH.

inputs:
  cache:
    description: Whether to reuse the servers and downloads of earlier runs.
    default: "true"

runs:
  using: composite
  steps:
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: "1.27"
        check-latest: true
        # The compiled servers are cached instead. They are much smaller.
        cache: false
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
    - if: inputs.cache == 'true'
      uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: |
          ~/.cache/windlass
          ~/.npm
        # One for each job, because a job only installs the programs that it needs.
        key: ${{ github.job }}-${{ hashFiles('package-lock.json', '**/environment.yml', 'tools/infra/**') }}
        restore-keys: ${{ github.job }}-
    - name: Install the npm packages
      shell: bash
      run: |
        sh tools/stack/stack.sh prepare
        echo "$PWD/tools/bin" >>"$GITHUB_PATH"
