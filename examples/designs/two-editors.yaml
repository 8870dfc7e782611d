question: A worker sleeps while its lock runs out.
  Does it write over the work of the next one?
run: 18s

parts:
  editors:
    is: workers
    copies: 3
    locks: page
    work: 3ms
    calls:
      keeper: { timeout: 150ms }
      page: { timeout: 100ms }

  keeper:
    is: lock service
    copies: 3
    lease: 800ms

  page:
    is: store
    checks tokens: no | yes # a store can refuse whoever comes too late

faults:
  - { pause: editors.1, at: 4s, for: 1500ms }
  - { crash: keeper.2, at: 11s, for: 2s }

promises:
  locks: one holder at a time

expect: { broken: [locks] }
