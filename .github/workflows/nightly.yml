# Every night: the exhaustive test tier; the simulated suite in four shards with new seeds, compared with the
# previous run; the bundled targets in containers; and the findings and controls of the external servers.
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
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      # .ci/run installs MongoDB and Kubernetes and CoreDNS with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The tests pull no images.
      - run: SYSTEM=raft docker compose --file docker/cluster/compose.yaml pull prometheus grafana
      # Runs `npm run test:all`. Without root, the tests of namespaces and third-party servers would be skipped.
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run all ${{ matrix.shard }}/${{ strategy.job-total }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-all-${{ matrix.shard }}
          path: |
            runs/
            .cache/vitest-*.json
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

  external:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Every finding must be invalid and every control valid. The servers and namespaces need root.
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run findings
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: external
          path: .cache/vitest-*.json
          include-hidden-files: true
