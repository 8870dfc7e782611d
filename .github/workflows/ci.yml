name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  linux:
    name: ${{ matrix.groups }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        groups:
          - test
          - lint browser
          - manual package
          - fleet compatibility
          - real
    steps:
      - uses: actions/checkout@v7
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

  # The tests that need no POSIX shell, signals or installed servers.
  systems:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Test the simulator, the models and the golden digests
        run: npm test -- test/base/ test/kernel/ test/random/ test/world/ test/faults/ test/models/ test/scenarios/scenarios
      - run: npm start
