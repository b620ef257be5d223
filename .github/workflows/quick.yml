# This workflow has been checked with actionlint, but it hasn't run on GitHub yet.
# The first feedback on a pull request. The tests with servers are in tests.yml.
name: Quick

on: pull_request

permissions:
  contents: read

concurrency:
  group: quick-${{ github.ref }}
  cancel-in-progress: true

jobs:
  affected:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      # With the history, because make lint compares the contracts with the baseline.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: make lint
      - run: npm run types
      # HEAD is GitHub's merge of the pull request, so its first parent is the target branch.
      - name: Run the unit tests of the affected projects
        run: npx nx affected -t test --base=HEAD^ --head=HEAD

  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Build the images of the single pod and the migrations
        run: |
          podman build .
          podman build --file=deploy/images/migrations.Dockerfile .
