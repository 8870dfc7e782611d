# .github/workflows/search.yml: a nightly search in 16 shards, merged into one report.
name: search
on:
  schedule:
    - cron: '0 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # Exit codes 1 and 3 report findings and must not fail the shard.
      - run: |
          npx orrery search designs/shop.ts --seed "$GITHUB_RUN_ID" --schedules 100000 --shard "$SHARD/16" --out shards || code=$?
          case "${code:-0}" in 0 | 1 | 3) ;; *) exit "$code" ;; esac
        env:
          SHARD: ${{ matrix.shard }}
      - uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shards/*.search.json
  merge:
    needs: shard
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          merge-multiple: true
          path: shards
      # Fails if the search found a failure.
      - run: npx orrery merge shards/*.search.json --scenario designs/shop.ts --out orrery-report/nightly.search.json
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: orrery-report
          path: orrery-report
