# This workflow has been checked with actionlint, but it hasn't run on GitHub yet.
# The tests that take too long for a pull request. To test a branch, start the workflow by hand.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tools:
    uses: ./.github/workflows/tests.yml
    with:
      jobs: '["test-nightly"]'

  long:
    strategy:
      fail-fast: false
      # Each gets its own runner: the soak test would mistake other load for a leak.
      matrix:
        test: [nemesis, search, simulation, soak, upgrade]
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      # With the history, because the upgrade starts from the baseline.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Inject faults, with a new seed each night
        if: matrix.test == 'nemesis'
        run: |
          trap 'make stop' EXIT
          make run REPLICAS=2
          make nemesis ARGS="--seed=$GITHUB_RUN_NUMBER --minutes=10"
      - name: Search for steps that break a deployment
        if: matrix.test == 'search'
        run: |
          npx nx run windlass:servers
          SEARCH_MINUTES=30 npx vitest run search.slow
      - name: Simulate each scenario with 1,000 seeds
        if: matrix.test == 'simulation'
        run: npm run sim -- --scenario=all --seeds=1000
      - name: Look for leaks
        if: matrix.test == 'soak'
        run: make soak MINUTES=60
      - name: Upgrade under load, and roll back
        if: matrix.test == 'upgrade'
        run: make test-upgrade
      - if: failure() || cancelled()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ matrix.test }}-${{ github.run_attempt }}
          path: |
            .windlass/default/logs
            /tmp/windlass-soak-*
            /tmp/windlass-upgrade-logs-*
          include-hidden-files: true
