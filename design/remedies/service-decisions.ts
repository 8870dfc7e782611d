/** The decisions about calls, and about the components that route, limit and serve requests. */
import {
  capacity,
  CLOCK,
  connecting,
  CORES,
  having,
  INSTANCES,
  READ_FROM,
  TIMEOUT,
  type Decision,
  type Decisions,
} from './decision.ts';

const RETRIES: Decision = {
  topic: 'both',
  answers: ['retry storm', 'failure'],
  more: 'Retries add load during an outage, and repeat a write that is not idempotent.',
  addsLoad: true,
  waits: true,
  less: 'Fewer transient failures are hidden.',
  values: { 0: 'A single failed attempt fails the request.' },
  start: 2,
};

const PREFER: Decision = {
  topic: 'load',
  values: { 'same zone': 'Zones can get uneven load.', 'same region': 'Regions can get uneven load.' },
  applies: ({ design }) => design.components.some(({ values }) => (values['zones'] ?? values['region']) !== undefined),
};

const RETRY_ON: Decision = {
  topic: 'both',
  answers: ['failure'],
  values: {
    unreachable: 'Errors of one backend reach the clients.',
    'read errors': 'A failed read is sent again, which adds load.',
  },
};

/** A limit on the requests of all users together would change the load, which is a fact. */
const isNotLoad: Decision['applies'] = ({ isClient }) => !isClient;

const CALL: Decisions = {
  timeout: TIMEOUT,
  'cache timeout': {
    topic: 'load',
    isTimeout: true,
    less: 'A slow lookup counts as a miss.',
    applies: (call) => having('cache')(call) || having('cache timeout')(call),
  },
  retries: {
    ...RETRIES,
    more: 'Retries repeat a write that is not idempotent, and add load during an outage unless they have a `retry budget`.',
  },
  backoff: {
    topic: 'load',
    answers: ['retry storm'],
    values: {
      default: 'A retried request takes longer, because the delay doubles, with jitter.',
      '500ms doubling': 'A retried request takes longer, because the delay starts higher and doubles, with jitter.',
    },
    waits: true,
    more: 'A retried request takes longer.',
    start: 500_000,
    applies: having('retries'),
  },
  'retry budget': {
    topic: 'load',
    answers: ['retry storm'],
    values: { 'token bucket 10%': 'During an outage, most failed attempts are not retried.' },
    applies: having('retries'),
  },
  'circuit breaker': {
    topic: 'load',
    answers: ['failure', 'slowness', 'overload'],
    values: { 'opens after 5 failures for 5s': 'While the circuit is open, calls fail even if they would succeed.' },
  },
  hedge: {
    topic: 'load',
    answers: ['slowness'],
    values: { p95: 'About one request in twenty is sent twice.', none: 'One slow instance delays its requests.' },
    applies: ({ callee }) => (callee?.instances ?? 1) > 1,
  },
  pool: {
    topic: 'load',
    answers: ['overload'],
    more: 'The callee has more connections, and more work at once.',
    less: 'Calls wait for a connection during bursts.',
    least: 2,
    start: 'in progress',
    applies: isNotLoad,
  },
  'pool timeout': {
    topic: 'load',
    answers: ['failure', 'slowness'],
    start: 'latency',
    less: 'Calls fail during bursts.',
    applies: having('pool'),
  },
  bulkhead: {
    topic: 'load',
    answers: ['failure', 'slowness', 'overload'],
    more: 'A slow callee can hold more of its caller.',
    less: 'Calls beyond the limit fail at once.',
    start: 'in progress',
    applies: isNotLoad,
  },
  'deadline propagation': {
    topic: 'load',
    answers: ['overload'],
    idea: 'deadlines',
    values: { yes: 'Every server on the path must pass on the deadline.' },
  },
  cancellation: {
    topic: 'load',
    answers: ['overload'],
    idea: 'deadlines',
    values: { yes: 'Work can be interrupted halfway.' },
  },
  holding: { topic: 'load', values: { none: 'The call is no longer part of the transaction.' } },
  parallel: {
    topic: 'load',
    effect: 'contract',
    values: { yes: 'The call cannot use the result of the previous one.' },
  },
  connections: { topic: 'load', values: { pooled: 'Each call in progress needs its own connection.' } },
  prefer: PREFER,
  'read from': { ...READ_FROM, applies: ({ callee }) => callee?.values['replicas'] !== undefined },
  update: {
    topic: 'both',
    values: { lock: 'Updates of one key wait for each other.', version: 'Conflicting updates fail, or are retried.' },
    applies: having('update'),
  },
  optional: {
    topic: 'load',
    answers: ['failure', 'slowness'],
    effect: 'contract',
    values: { yes: 'The response can lack the result of this call.' },
    applies: ({ callee }) => callee?.storesValues === false,
  },
  fallback: {
    topic: 'load',
    answers: ['failure', 'slowness'],
    effect: 'contract',
    values: { stale: 'Users can get an outdated response.' },
  },
};

const CIRCUIT_BREAKER: Decisions = {
  window: { topic: 'load', more: 'The circuit opens later.', less: 'A few failures can open the circuit.' },
  'open for': { topic: 'load', more: 'Recovery is noticed later.', less: 'A failing callee gets more trial calls.' },
};

const PROBE: Decisions = {
  every: { topic: 'load', more: 'A failed instance is noticed later.', less: 'Probes add load.' },
  timeout: { topic: 'load', more: 'A hung instance is noticed later.' },
  'failure threshold': { topic: 'load', more: 'A failed instance is noticed later.' },
  'initial delay': { topic: 'load', more: 'A failed start is noticed later.', start: 30_000_000 },
  through: { topic: 'load', values: { none: 'The probe no longer notices a failed dependency.' } },
  queued: { topic: 'load', values: { no: 'The probe no longer notices an overload.' } },
};

const AUTOSCALE: Decisions = {
  min: capacity('More instances run while the load is low.'),
  max: capacity('More instances can run at the peak.'),
  cpu: { topic: 'load', less: 'Instances are less busy on average, so more of them run.' },
  concurrency: { topic: 'load', less: 'More instances run for the same load.', start: 'in progress' },
  'queue depth': { topic: 'load', less: 'More instances run for the same backlog.' },
  every: { topic: 'load', less: 'The autoscaler reacts to shorter bursts.' },
  'scale up step': { topic: 'load', more: 'A short burst adds more instances.', start: 8 },
  'replace down instances': { topic: 'load', values: { yes: 'Extra instances run while others are down.' } },
  'stabilisation window': { topic: 'load', more: 'Idle instances run for longer.' },
};

const GRACE_PERIOD: Decision = { topic: 'both', more: 'Rollouts and scaling in take longer.' };

const ADMISSION: Decision = { topic: 'load', answers: ['overload'], idea: 'admission control' };
const SHEDDING: Decision = { topic: 'load', answers: ['overload'], idea: 'load shedding' };

const SERVER: Decisions = {
  instances: INSTANCES,
  cores: CORES,
  memory: CORES,
  threads: {
    topic: 'load',
    more: 'Each instance needs more memory, and sends more calls at once.',
    less: 'Requests wait for a thread during bursts.',
  },
  'max queue': {
    ...ADMISSION,
    more: 'Queued requests wait longer.',
    less: 'Requests are rejected during bursts.',
    start: 'in progress',
  },
  'queue discipline': {
    ...SHEDDING,
    values: {
      'adaptive lifo': 'Under overload, the oldest requests time out.',
      codel: 'Under overload, requests that have waited are rejected.',
      priority: 'Under overload, requests of low priority starve.',
    },
  },
  'queue timeout': { ...SHEDDING, less: 'Requests that wait longer are rejected.', start: 'latency' },
  'max concurrency': {
    ...ADMISSION,
    values: { adaptive: 'Requests are rejected whenever latency rises.' },
    more: 'An overload gets further into the instance.',
    less: 'Requests are rejected during bursts.',
    start: 'in progress',
  },
  'load shedding': {
    ...SHEDDING,
    values: { yes: 'Under overload, requests are rejected, those of low priority first.' },
  },
  sessions: { topic: 'both', values: { shared: 'Sessions need a shared store.' } },
  drain: { topic: 'both', more: 'Rollouts and scaling in take longer.', start: 5_000_000 },
  'grace period': GRACE_PERIOD,
  'readiness probe': {
    topic: 'load',
    answers: ['failure'],
    values: { '1s': 'Instances that fail the probe together get no requests.' },
  },
};

const EJECTS_ALL = 'Backends that fail their checks together are all ejected.';

const LOAD_BALANCER: Decisions = {
  instances: INSTANCES,
  policy: {
    topic: 'load',
    answers: ['slowness', 'overload'],
    values: {
      'least connections': 'A backend that fails fast attracts requests.',
      'round robin': 'A slow backend gets its full share, and no key stays with one backend.',
      'peak ewma': 'A backend that fails fast attracts requests.',
    },
  },
  timeout: TIMEOUT,
  'total timeout': { ...TIMEOUT, applies: having('total timeout') },
  'connect timeout': {
    topic: 'load',
    answers: ['failure'],
    less: 'A backend that is slow to accept connections counts as down.',
    start: 200_000,
  },
  retries: { ...RETRIES, start: 1 },
  'retry on': {
    ...RETRY_ON,
    idea: 'retries',
    values: {
      timeouts: 'A read that timed out is sent again, which adds load to slow backends.',
      '[timeouts, read errors]': 'A read that failed or timed out is sent again, which adds load.',
      '[timeouts, errors]': 'A request that failed is sent again, so a write can be applied twice.',
      unreachable: 'Errors of one backend reach the clients.',
    },
    // `write timeouts` is not offered, because a few runs rarely hit the window in which a write is repeated.
  },
  'health check': {
    topic: 'load',
    answers: ['failure'],
    values: { '1s': EJECTS_ALL, '250ms': `${EJECTS_ALL} Frequent checks add load.` },
    less: 'Health checks add load.',
  },
  'health check timeout': {
    topic: 'load',
    more: 'A hung backend is ejected later.',
    less: 'A busy backend can be ejected.',
    applies: having('health check'),
  },
  'unhealthy threshold': {
    topic: 'load',
    more: 'A failed backend is ejected later.',
    less: 'One lost check can eject a backend.',
    applies: having('health check'),
  },
  'outlier detection': {
    topic: 'load',
    answers: ['failure', 'slowness'],
    values: { '{ always eject one: yes }': 'A backend with a few errors can be ejected, and the others get its load.' },
  },
  'panic threshold': { topic: 'load', values: { '50%': 'Unhealthy backends get requests when most are unhealthy.' } },
  'slow start': { topic: 'load', more: 'A new backend relieves the others later.', start: 30_000_000 },
  prefer: PREFER,
};

const OUTLIER_DETECTION: Decisions = {
  'always eject one': { topic: 'load', values: { yes: 'The other backends must take the load of the ejected one.' } },
  'consecutive errors': {
    topic: 'load',
    more: 'A failing backend is ejected later.',
    less: 'A few errors eject a backend.',
  },
  'max ejected': { topic: 'load', more: 'Fewer backends can be left.', less: 'Failing backends can stay in use.' },
  'ejection time': { topic: 'load', more: 'A recovered backend returns later.', less: 'A failing one returns sooner.' },
};

const RATE_LIMITER: Decisions = {
  rate: {
    topic: 'load',
    more: 'More load reaches the components behind it.',
    less: 'More requests are rejected.',
    applies: ({ design }) => !design.checks.some(({ name }) => name === 'rate limit'),
  },
  algorithm: {
    topic: 'both',
    values: {
      'token bucket': 'A burst passes at once.',
      'sliding window log': 'It stores the time of each admitted request.',
      'leaky bucket': 'Requests wait in its queue.',
    },
  },
  burst: { topic: 'both', more: 'Larger bursts pass at once.', less: 'Smaller bursts are rejected.' },
  per: {
    topic: 'load',
    values: { client: 'Each client group gets the whole rate, so the total is no longer limited.' },
    applies: ({ design }) => !design.checks.some(({ name }) => name === 'rate limit'),
  },
  counters: { topic: 'both', values: { shared: 'Each request waits for the shared store, and depends on it.' } },
  'on failure': {
    topic: 'both',
    values: {
      'local counters': 'While the store is down, each instance admits the whole rate.',
      'fail open': 'While the store is down, nothing is limited.',
      'fail closed': 'While the store is down, every request is rejected.',
    },
  },
  'store timeout': {
    topic: 'load',
    isTimeout: true,
    less: 'A slow store counts as failed.',
    applies: having('store timeout'),
  },
  'store instances': { ...INSTANCES, start: 3 },
  clock: CLOCK,
};

const RELEASE: Decisions = {
  strategy: {
    topic: 'load',
    values: {
      canary: 'A release takes longer.',
      rolling: 'Two versions run side by side, and a release takes longer.',
    },
  },
  'rollback on': {
    topic: 'load',
    choices: connecting('rollback on', ({ type }) => type.name === 'monitor', 'A false alert rolls a release back.'),
  },
  'max unavailable': { topic: 'load', values: { 0: 'A release needs spare capacity, and takes longer.' } },
  'max surge': { topic: 'load', values: { '100%': 'A release needs twice the instances.' } },
};

const DNS: Decisions = {
  ttl: { topic: 'load', less: 'Resolvers query more often, and depend more on the name servers.' },
  'health check': { topic: 'load', values: { '5s': 'An overloaded address can leave the answers.' } },
  'serve stale': { topic: 'load', more: 'Resolvers can use outdated addresses.', start: 3_600_000_000 },
};

const ZONES: Decision = {
  topic: 'load',
  answers: ['failure'],
  applies: ({ isClient, valueOf }) => !isClient && valueOf('zones') !== undefined,
  choices({ design, valueOf }) {
    const own = valueOf('zones') as readonly string[];
    // Its own zones stay first, because a single instance that moved would only avoid this outage.
    const all = new Set([...own, ...design.components.flatMap(({ values }) => (values['zones'] ?? []) as string[])]);
    return all.size > new Set(own).size
      ? { [`[${[...all].join(', ')}]`]: 'Traffic between zones is slower, and costs more.' }
      : {};
  },
};

/** By the name of a component type or of a field that holds a map. `call` has the options of calls, and `placement` those of every component. */
export const SERVICE_DECISIONS: Readonly<Record<string, Decisions>> = {
  call: CALL,
  placement: { zones: ZONES },
  'circuit breaker': CIRCUIT_BREAKER,
  'readiness probe': PROBE,
  'liveness probe': PROBE,
  autoscale: AUTOSCALE,
  'outlier detection': OUTLIER_DETECTION,
  'health check': {
    every: PROBE['every'] as Decision,
    deep: { topic: 'load', values: { yes: 'A shared dependency can fail every address.' } },
  },
  server: SERVER,
  'load balancer': LOAD_BALANCER,
  'rate limiter': RATE_LIMITER,
  release: RELEASE,
  dns: DNS,
  cdn: {
    ttl: { topic: 'both', more: 'Responses are stale for longer.', less: 'The origin gets more requests.' },
    capacity: CORES,
    'retry on': RETRY_ON,
  },
  workers: {
    instances: INSTANCES,
    cores: CORES,
    concurrency: { topic: 'load', more: 'Its callees get more calls at once.', less: 'A backlog drains more slowly.' },
    inbox: { topic: 'data', values: { yes: 'Each job also writes its id to the database.' } },
    'grace period': GRACE_PERIOD,
    'extend visibility': {
      topic: 'both',
      values: { yes: 'A job that hangs keeps its message for as long as its worker runs.' },
      applies: having('queue'),
    },
  },
};
