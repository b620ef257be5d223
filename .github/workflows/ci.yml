# This workflow has been checked with actionlint, but it hasn't run on GitHub yet.
name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: make test test-slow
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Debian 12 has the PostgreSQL 15, PgBouncer, Redis and Chromium that .ci/run installs.
      image: node:24-bookworm
      # The tests kill processes, which init must reap, and mount a small disk.
      options: --init --privileged --shm-size=1g
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git read the last release's tag, which buf breaking compares with
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.26"
          check-latest: true
          # The compiled servers are cached instead. They are much smaller.
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/windlass
            ~/.npm
          key: test-${{ hashFiles('package-lock.json', '**/environment.yml', 'tools/infra/**') }}
          restore-keys: test-
      - run: .ci/run
      - name: Print the full logs
        if: failure()
        run: cat .windlass/test*.log

  audit:
    name: npm audit
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: npm audit --package-lock-only --omit=dev --audit-level=high

  cluster:
    name: make test-cluster
    # It takes too long for each pull request. To test a branch, start the workflow by hand.
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      # Without tags, so that `make release` can use the version in package.json again.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.26"
          check-latest: true
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/windlass/infra-*
            ~/.npm
          key: cluster-${{ hashFiles('package-lock.json', '**/environment.yml', 'tools/infra/**') }}
          restore-keys: cluster-
      - name: Free disk space for the images
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          cluster_name: kind
          config: .github/kind.yaml
          registry: true
      - name: Let the nodes pull from localhost:5000, where a release needs no TLS
        run: |
          for node in $(kind get nodes); do
            docker exec -w /etc/containerd/certs.d "$node" cp -r kind-registry:5000 localhost:5000
          done
      - run: make release REGISTRY=localhost:5000 VERSION="$(jq -r .version package.json)"
      - run: make build CLUSTER=kind
      - run: make test-cluster CONTEXT=kind-kind REGISTRY=localhost:5000
