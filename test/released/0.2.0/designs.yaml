# Designs that release 0.2.0 runs. Together they use every component type and every check. Never edit them to make a test pass.
site:
  question: Does the site respond?
  run: 4s
  parts:
    users: { is: clients, rate: 20/s, reads: 50%, calls: edge }
    edge: { is: cdn, calls: gate }
    gate: { is: limiter, lets in: 100/s, calls: front }
    front: { is: balancer, calls: web }
    web: { is: server, copies: 2, zones: [east, west], region: home, calls: { data: { cached in: memory } } }
    memory: { is: cache }
    data: { is: store }
    next: { is: release, of: web, at: 2s, starts: after 100ms }
    watch: { is: monitor, calls: front }
  faults: [{ crash: web.1, at: 1s, for: 200ms }]
  promises: { latency: 99% within 250ms, recovery: within 1s, writes: never lost, reads: never stale }

stores:
  question: Do two stores keep their writes?
  run: 3s
  parts:
    users: { is: clients, rate: 20/s, reads: 50%, calls: web }
    web: { is: server, calls: [left, right] }
    left: { is: store, engine: lsm }
    right: { is: store, replicas: '1, async' }
  promises: { writes: never lost }

outbox:
  question: Is each order billed once?
  run: 3s
  parts:
    users: { is: clients, rate: 10/s, reads: 0%, calls: shop }
    shop: { is: outbox service, calls: [orders, events] }
    orders: { is: database }
    forwarder: { is: relay, calls: [orders, events] }
    events: { is: queue }
    billing: { is: workers, takes from: events, inbox: yes, calls: bills }
    bills: { is: database }
  promises: { effects: once each }

jobs:
  question: Is each job done and charged once?
  run: 3s
  parts:
    users: { is: clients, rate: 10/s, reads: 0%, calls: jobs }
    jobs: { is: queue }
    pool: { is: workers, takes from: jobs, calls: till }
    till: { is: payments }
  promises: { messages: never lost, payments: charged once }

locks:
  question: Does one editor write at a time?
  run: 3s
  parts:
    editors: { is: workers, copies: 2, locks: page, work: 20ms, calls: [keeper, page] }
    keeper: { is: lock service }
    page: { is: store }
  promises: { locks: one holder at a time }

webhooks:
  question: Does each event arrive once?
  run: 3s
  parts:
    users: { is: clients, rate: 10/s, calls: sender }
    sender: { is: webhooks, calls: receiver }
    receiver: { is: endpoint }
  promises: { effects: once each }

events:
  question: Does each order get one parcel?
  run: 3s
  parts:
    users: { is: clients, rate: 10/s, reads: 0%, calls: orders }
    orders: { is: event store }
    shipping: { is: reactor, follows: orders, calls: post }
    post: { is: courier }
    overview: { is: projection, follows: orders }
  promises: { effects: once each }

sale:
  question: Are the goods sold and paid for?
  run: 3s
  parts:
    buyers: { is: clients, rate: 10/s, reads: 30%, calls: depot }
    depot: { is: warehouse, stock: 5 }
    payers: { is: clients, rate: 5/s, calls: books }
    books: { is: card ledger, calls: acquirer }
    acquirer: { is: card provider }

stream:
  question: Is each click counted once?
  run: 4s
  parts:
    users: { is: clients, rate: 10/s, until: 2s, calls: clicks }
    clicks: { is: stream }
    counts: { is: windows, follows: clicks, size: 500ms }
  promises: { windows: each event once }

log:
  question: Is each message processed once?
  run: 3s
  parts:
    users: { is: clients, rate: 10/s, calls: orders }
    orders: { is: log }
    billing: { is: processor, follows: orders }
  promises: { effects: once each }

pages:
  question: Does a list show each row once?
  run: 3s
  parts:
    users: { is: clients, rate: 10/s, reads: 0%, calls: catalogue }
    catalogue: { is: database, isolation: repeatable read }
    browser: { is: page reader, lists: catalogue }
  promises: { pages: each row once }
