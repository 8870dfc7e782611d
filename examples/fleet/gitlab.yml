# .gitlab-ci.yml for a scheduled pipeline: a search in 16 shards, merged into one report.
stages: [search, merge]
default:
  image: node:26
  before_script:
    - npm ci
search:
  stage: search
  parallel: 16
  timeout: 5h
  retry:
    max: 2
    when: [runner_system_failure, stuck_or_timeout_failure]
  script:
    # Exit codes 1 and 3 report findings and must not fail the shard.
    - |
      npx orrery search designs/shop.ts --seed "$CI_PIPELINE_ID" --schedules 100000 \
        --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --out shards || code=$?
      case "${code:-0}" in 0 | 1 | 3) ;; *) exit "$code" ;; esac
  artifacts:
    paths: [shards/*.search.json]
merge:
  stage: merge
  script:
    # Fails if the search found a failure.
    - npx orrery merge shards/*.search.json --scenario designs/shop.ts --out orrery-report/nightly.search.json
  artifacts:
    when: always
    paths: [orrery-report]
