# This workflow has been checked with actionlint, but it hasn't run on GitHub yet.
# `make lint test test-slow`, with a runner for each suite. It doesn't use `nx affected`, which misses the apps that a test starts as processes.
name: All tests

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      jobs:
        description: Other arguments for .ci/run, as a JSON list with one string for each job.
        type: string
        default: ""
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: make ${{ matrix.arguments }}
    strategy:
      fail-fast: false
      matrix:
        arguments: >-
          ${{ fromJSON(inputs.jobs || '[
            "lint test",
            "test-slow SUITE=locks",
            "test-slow SUITE=streams",
            "test-slow SUITE=platform",
            "test-slow SUITE=control-plane"
          ]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Debian 12 has the PostgreSQL 15, PgBouncer, Prometheus, Redis and Chromium that .ci/run installs.
      image: node:26-bookworm
      # The tests kill processes, which init must reap, and mount a small disk.
      options: --init --privileged --shm-size=1g
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git read the baseline, which make lint compares the contracts with
        run: git config --system --add safe.directory '*'
      - uses: ./.github/actions/setup
      - name: Install Java, Maven and Python, which are too old in Debian 12
        run: |
          micromamba create --yes --prefix /opt/languages --channel conda-forge openjdk=25 maven python=3.15
          echo /opt/languages/bin >>"$GITHUB_PATH"
      - run: .ci/run $ARGUMENTS
        env:
          ARGUMENTS: ${{ matrix.arguments }}
      - if: failure() || cancelled()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ strategy.job-index }}-${{ github.run_attempt }}
          path: .windlass/*.log
          include-hidden-files: true
