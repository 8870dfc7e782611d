# The groups that `./.ci/run release` adds to those of ci.yml, and an audit of the packages that users receive.
name: Release checks

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    name: ${{ matrix.groups }}
    runs-on: ubuntu-latest
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        groups:
          - long
          - validate
          - all-reports
          - go-1.24 site
          - fast start timed speed
    steps:
      - uses: actions/checkout@v7
        with:
          # The group `speed` builds the previous release.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # .ci/run installs Go and some servers with micromamba.
      - uses: mamba-org/setup-micromamba@v3
      - run: ./.ci/run ${{ matrix.groups }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ matrix.groups }}
          path: .ci/reports
          include-hidden-files: true

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # This also builds dist/, which lists the bundled modules.
      - run: npm ci
      # npm fails for development tools too, so the script decides. It also fails if npm gives no report.
      - run: (npm audit --json || true) | node scripts/audit.mjs
