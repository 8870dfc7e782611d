/** An example and a fix for each violation, gap and warning of a design. The manual prints them, and a test applies each fix. */

export interface WarningExample {
  readonly code: string;
  /** When it is reported. */
  readonly meaning: string;
  /** The components, beside the clients `users`, who send 20 writes per second to `api`. */
  readonly components: readonly string[];
  readonly faults?: string;
  /** @defaultValue `10s` */
  readonly duration?: string;
  /** @defaultValue `availability: 90%` */
  readonly checks?: string;
  /** A part of the design, and its replacement. */
  readonly fix: readonly [string, string];
}

const VIOLATIONS: readonly WarningExample[] = [
  {
    code: 'lost-work',
    meaning:
      'A write, a message or an effect that a successful request [owes](yaml-behaviour.md#the-ledger) is lost. So is the message of a second publisher that a deduplicating queue takes for a retry. A failed `optional` call and an update of a cache owe nothing.',
    components: ['api: { type: server, calls: { db: { async: yes } } }', 'db: { type: kv store }'],
    faults: '{ kill: db, at: 3s, for: 1s }',
    fix: ['async: yes', 'async: yes, retries: 5, backoff: 500ms'],
  },
  {
    code: 'repeated-work',
    meaning:
      'An effect, such as a charge or an email, happened twice. A job that only runs again, and a write that a store applies again, are metrics in the ledger.',
    components: [
      'api: { type: server, calls: { sms: { timeout: 100ms, retries: 8 } } }',
      'sms: { type: courier, cores: unlimited, service time: exponential 40ms }',
    ],
    fix: ['type: courier', 'type: courier, deduplication: yes'],
  },
  {
    code: 'wrong-result',
    meaning: 'The design could list the check `windows`, `pages` or `locks`, and the run violates it.',
    components: [
      'api: { type: stream, checkpoint interval: 3s }',
      'sums: { type: window aggregator, source: api, size: 500ms, emit: immediately }',
    ],
    faults: '{ crash: sums, at: 5500ms, for: 500ms }',
    fix: ['emit: immediately', 'emit: on checkpoint'],
  },
];

const GAPS: readonly WarningExample[] = [
  {
    code: 'stuck-work',
    meaning:
      'Acknowledged work [may never be done](yaml-behaviour.md#pending-work), or is in a component that is down at the end. Or a release never becomes ready. Dead letters are a metric in the ledger.',
    components: ['api: { type: queue }'],
    fix: ['api: { type: queue }', 'api: { type: queue }\n  mailer: { type: workers, queue: api }'],
  },
  {
    code: 'overload',
    meaning: 'More arrives at a queue, a log, a server, a replica or a quota than it can serve, also in a longer run.',
    components: ['api: { type: queue }', 'mailer: { type: workers, queue: api, instances: 1, service time: 100ms }'],
    fix: ['instances: 1', 'instances: 3'],
  },
  {
    code: 'short-run',
    meaning:
      'The [longer run](check-behaviour.md#steady-state) that a verdict needs is too large, or still has [too few requests](check-behaviour.md#too-few-requests) for an SLO, or still ends during a release.',
    components: ['api: { type: server }', 'guests: { type: clients, rate: [20/s, 0/s from 3s], calls: api }'],
    checks: 'availability: 99.9% for guests',
    fix: ['[20/s, 0/s from 3s]', '20/s'],
  },
  {
    code: 'product-limit',
    meaning: 'An `sqs` FIFO queue has deduplicated a request for longer than the 5 minutes that SQS does.',
    components: [
      'api: { type: server }',
      'orders: { type: sqs, ordered: yes }',
      'packers: { type: workers, queue: orders }',
      'shop: { type: clients, rate: 5/s, reads: 0%, until: 3s, calls: { orders: { timeout: 1s, retries: 1, backoff: 6m } } }',
    ],
    duration: '7m',
    faults: '{ clog: orders -> shop, at: 1s, for: 3s }',
    checks: 'messages: never lost',
    fix: ['backoff: 6m', 'backoff: 1m'],
  },
  {
    code: 'ineffective-setting',
    meaning:
      'An option, a call, an action or a fault [cannot take effect](yaml-behaviour.md#options-without-effect) where it stands. The checks that fail in such a run are undecided too.',
    components: ['api: { type: server, calls: [{ db: { for: reads } }, db] }', 'db: { type: kv store }'],
    fix: ['for: reads', 'as: read'],
  },
  {
    code: 'ambiguous-value',
    meaning:
      'A number or a spelling has two readings, or the product lacks the mode that it names. The checks that fail in such a run are undecided too.',
    components: ['api: { type: server, threads: 1.000 }'],
    fix: ['1.000', '1000'],
  },
  {
    code: 'unplaced-component',
    meaning:
      'A zone or a region fails, and a component does not say where it runs. Clients, outside providers and `sqs` need not.',
    components: ['api: { type: server, zones: a, calls: db }', 'db: { type: kv store }'],
    faults: '{ zone outage: a, at: 3s, for: 300ms }',
    fix: ['kv store', 'kv store, zones: a'],
  },
];

const ADVICE: readonly WarningExample[] = [
  {
    code: 'half-done-work',
    meaning:
      'A failed request took effect at one component and not at another, or left a charge, a sale or a parcel behind. A response that a fault has lost does not count.',
    components: [
      'api: { type: server, calls: [bank, seats] }',
      'bank: { type: payment service }',
      'seats: { type: server, error rate: 3% }',
    ],
    fix: ['[bank, seats]', '[seats, bank]'],
  },
  {
    code: 'reordered-work',
    meaning:
      'A store applied a deferred write after a later write of the same key. It needs clients that set `keys`, and a `reads` check replaces it.',
    components: [
      'editors: { type: clients, rate: 10/s, reads: 0%, keys: 3, calls: api }',
      'api: { type: webhook sender, ordered: no, calls: partner }',
      'partner: { type: server, error rate: 5%, calls: db }',
      'db: { type: kv store }',
    ],
    fix: ['ordered: no', 'ordered: yes'],
  },
  {
    code: 'killed-instance',
    meaning: 'An instance ran out of memory, or a liveness probe killed more instances than the faults explain.',
    components: [
      'api: { type: server, calls: { resizer: { retries: 3 } } }',
      'resizer: { type: server, instances: 3, latency: 20ms, memory: 35MB, memory per request: 10MB }',
    ],
    faults: '{ slow: resizer.1, by: 40x, at: 3s, for: 1s }',
    fix: ['memory: 35MB', 'max concurrency: 3, memory: 35MB'],
  },
  {
    code: 'dead-dependency',
    meaning:
      'A component answers no call at the end of the run, and a fallback or a cache hides that. During a fault that never heals, an `optional` call or a fallback to another component gives no warning.',
    components: [
      'api: { type: server, calls: { main: { timeout: 1s, fallback: spare, circuit breaker: opens after 3 failures for 10m } } }',
      'main: { type: server }',
      'spare: { type: server }',
    ],
    faults: '{ crash: main, at: 3s, for: 1s }',
    fix: ['for 10m', 'for 1s'],
  },
  {
    code: 'hidden-miss',
    meaning:
      'An SLO holds in total, but a client group, an endpoint, a shard, the reads, the writes or a period of 10 s misses it by more than chance explains (G-test). An SLO for that scope or with a window takes precedence. With a `recovery` limit, faults and the time to recover from them do not count. Slow periods count only in a run with a fault or a planned change.',
    components: [
      'staff: { type: clients, rate: 50/s, endpoints: { home: 95%, export: 5% }, calls: api }',
      'api: { type: server, endpoints: { home: {}, export: { latency: 600ms } } }',
    ],
    checks: 'p90 < 300ms',
    fix: ['p90 < 300ms', 'p90 < 300ms, p90 < 1s for api.export'],
  },
  {
    code: 'late-completion',
    meaning:
      'A `queue delay` check holds, but more jobs than it allows finish far later: their successful attempt starts after twice the limit, or they take longer than twice the limit plus 20 times the median job. A `completion time` check replaces it.',
    components: [
      'api: { type: queue, visibility timeout: 3s }',
      'mailers: { type: workers, queue: api, error rate: 5% }',
    ],
    checks: 'queue delay < 1s',
    fix: ['queue delay < 1s', 'completion time < 10s'],
  },
  {
    code: 'misrouted-work',
    meaning:
      'Groups of workers with different effects share a queue, or a load balancer sends an endpoint to a server that lacks it.',
    components: [
      'api: { type: server, calls: orders }',
      'orders: { type: queue }',
      'biller: { type: workers, queue: orders, calls: bank }',
      'packer: { type: workers, queue: orders, calls: van }',
      'bank: { type: payment service }',
      'van: { type: courier }',
    ],
    fix: [
      'calls: bank }\n  packer: { type: workers, queue: orders',
      'calls: [bank, paid] }\n  paid: { type: queue }\n  packer: { type: workers, queue: paid',
    ],
  },
  {
    code: 'distant-instances',
    meaning: 'Clients take turns among the instances of all regions, although their own region has one.',
    components: [
      'visitors: { type: clients, rate: 20/s, region: eu, calls: edge }',
      'edge: { type: cdn, instances: 2, region: [eu, us], calls: api }',
      'api: { type: server, region: us }',
    ],
    fix: ['calls: edge', 'calls: { edge: { prefer: same region } }'],
  },
  {
    code: 'oversized-pools',
    meaning: 'The connection pools of all instances together exceed the `max connections` of their database.',
    components: [
      'api: { type: server, instances: 6, calls: { db: { pool: 20 } } }',
      'db: { type: sql database, max connections: 100 }',
    ],
    fix: ['pool: 20', 'pool: 15'],
  },
  {
    code: 'no-traffic',
    meaning: 'No request or job reaches a component. A dead-letter queue, and what only it feeds, may be idle.',
    components: ['api: { type: server, calls: { db: { share: 0.001% } } }', 'db: { type: kv store }'],
    fix: ['0.001%', '10%'],
  },
];

/** The examples by the heading of their class. */
export const WARNING_EXAMPLES: Readonly<Record<string, readonly WarningExample[]>> = {
  Violations: VIOLATIONS,
  Gaps: GAPS,
  Advice: ADVICE,
};

export const designText = ({
  components,
  faults,
  duration = '10s',
  checks = 'availability: 90%',
}: WarningExample): string =>
  [
    'question: Does it work?',
    `duration: ${duration}`,
    'components:',
    ...['users: { type: clients, rate: 20/s, reads: 0%, calls: api }', ...components].map((line) => `  ${line}`),
    ...(faults === undefined ? [] : [`faults: [${faults}]`]),
    `checks: [${checks}]`,
  ].join('\n');
