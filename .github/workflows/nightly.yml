# Every night: the nightly test tier, with the findings and the comparisons with other checkers; the simulated suite
# in four shards with new seeds, compared with the previous run; and the bundled targets in containers.
name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test-all:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
        with:
          # A test upgrades a cluster from an earlier release.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The tests pull no images.
      - run: SYSTEM=raft docker compose --file docker/cluster/compose.yaml pull prometheus grafana
      - run: node test/golden/fetch.mjs .cache/corpora
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run all
        env:
          FAULTLINE_CORPORA: .cache/corpora
      - run: sudo bash .github/actions/suite/pack.sh runs .cache/results
        if: always()
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: test-all
          path: |
            runs/
            .cache/results/
          if-no-files-found: ignore
          include-hidden-files: true

  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          # A new failure is tried on earlier commits.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: ./.github/actions/suite
        with:
          suite: suites/nightly.yaml
          shard: ${{ matrix.shard }}/4
          artifact: shard-${{ matrix.shard }}

  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - uses: ./.github/actions/suite
        with:
          shards: shards
          artifact: night

  docker:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: ./.github/actions/suite
        with:
          suite: suites/nightly-docker.yaml
          history: nightly-docker
          artifact: night-docker
