# test/compatibility, bench/real-bugs and the examples are left out, because their results belong to specific versions.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /scripts/site]
    schedule:
      interval: weekly
    groups:
      # These can change the digests of runs, so they must not hold up the other updates.
      simulation:
        patterns: ['@stdlib/*', immer, seedrandom]
      compatible:
        exclude-patterns: ['@stdlib/*', immer, seedrandom]
        update-types: [minor, patch]
    ignore:
      # The types are those of the supported Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
