question: A worker is paused until its lock lease expires.
  Can it overwrite the work of the next lock holder?
duration: 18s

components:
  editors:
    type: workers
    instances: 3
    lock: page
    service time: 3ms
    calls:
      keeper: { timeout: 150ms }
      page: { timeout: 100ms }

  keeper:
    type: lock service
    instances: 3
    lease: 800ms

  page:
    type: kv store
    deduplication: yes
    fencing: no | yes # with fencing tokens, the store rejects a former lock holder

faults:
  - { pause: editors.1, at: 4s, for: 1500ms }
  - { crash: keeper.2, at: 11s, for: 2s }

checks:
  locks: mutual exclusion

expect: { violated: [locks] }
