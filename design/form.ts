/** The fields of each component type and of calls. The reader, its errors and the JSON Schema are derived from these tables. */
import { connectionLimit } from './connection-limit.ts';
import { field, needed, type Fields } from './core/field.ts';
import {
  after,
  allowance,
  breaker,
  count,
  countOrNone,
  deliveries,
  distribution,
  duration,
  every,
  keys,
  names,
  oneOf,
  percent,
  period,
  rates,
  replicas,
  soon,
  text,
  yes,
} from './core/value-types.ts';

/** What stands on an arrow. */
export const CALL: Fields = {
  timeout: field(period, 'for each attempt; default 1s'),
  retries: field(countOrNone, 'after the first attempt; default 0'),
  backoff: field(period, 'before each retry; default 50ms, doubling, with full jitter'),
  breaker: field(breaker, 'a circuit breaker; default none'),
  optional: field(yes, 'the request succeeds without it; default no'),
  for: field(oneOf('reads', 'writes'), 'the requests of a server that make it; default: all'),
  'cached in': field(text, 'the cache that is asked first (cache-aside); default none'),
  connections: field(
    oneOf('pooled', 'multiplexed'),
    'a connection for each call in progress, or one for all calls, on which a lost packet delays them all; default pooled',
  ),
};

/** Every part may say where its machines are, and what `orrery journey` reckons with. */
const PLACE: Fields = {
  zones: field(names, 'of its copies, one after the other; default: all in one zone'),
  region: field(text, 'default: all parts are in one region'),
  fails: field(every, 'each machine, on average, for `orrery journey`; default: never, or it is somebody else’s'),
  repaired: field(after, 'how long it is down then; default after 1h'),
  costs: field(countOrNone, 'units that each machine costs; default: one a core'),
};

/** The fields of a component that can have replicas. */
const REPLICATION: Fields = {
  replicas: field(replicas, 'beside the primary; default: none'),
  failover: field(after, 'a replica is promoted when nobody has served for so long; default after 500ms'),
  strict: field(
    yes,
    'without enough synchronous replicas the primary rejects writes, instead of continuing alone; default no',
  ),
  lag: field(duration, 'how far asynchronous replicas are behind, besides the way there; default 1ms'),
};

/** By what a part is. */
export const PARTS: Readonly<Record<string, Fields>> = {
  clients: {
    rate: needed(rates, 'requests a second, whether they are answered or not'),
    until: field(period, 'nobody asks after that; default: a second before the end'),
    reads: field(percent, 'share of the requests that read; default 100%'),
    keys: field(count, 'how many different things are asked for, some much more often than others; default 100'),
    ...PLACE,
  },
  balancer: {
    copies: field(count, 'default 1'),
    policy: field(oneOf('round robin', 'least connections', 'random'), 'default round robin'),
    timeout: field(period, 'for each backend; default 1s'),
    retries: field(countOrNone, 'other backends that get a request which one has refused; default: all'),
    probes: field(every, 'asks each backend whether it is well; default: it learns from requests that fail'),
    ...PLACE,
  },
  limiter: {
    'lets in': needed(allowance, 'a token bucket that holds as many'),
    ...PLACE,
  },
  cdn: {
    copies: field(count, 'edges; default 1'),
    holds: field(keys, 'the least recently used goes first; default 10000 keys'),
    expires: field(after, 'an answer is given again for so long; default after 10s'),
    ...PLACE,
  },
  server: {
    copies: field(count, 'default 1'),
    cores: field(count, 'requests that each copy works on at once; default 1'),
    threads: field(count, 'of each copy, held while it waits for others; default: no limit'),
    work: field(distribution, 'processor time of a request; default 1ms'),
    sessions: field(
      oneOf('shared', 'in memory'),
      'who is sent to another copy is logged out, if in memory; default shared',
    ),
    ...PLACE,
  },
  release: {
    of: { ...needed(text, 'the server whose copies get another version'), names: 'server' },
    at: needed(duration, 'when it begins'),
    strategy: field(
      oneOf('rolling', 'canary', 'all at once'),
      'one copy after the other, each when the one before is ready; or one first, and back if more than 1% of its first 100 requests fail; default rolling',
    ),
    heeds: { ...field(text, 'a monitor whose alert takes the version back; default: nobody’s'), names: 'monitor' },
    errors: field(percent, 'of the requests that the new version fails; default 0%'),
    work: field(distribution, 'processor time of its requests; default: as before'),
    starts: field(after, 'a copy serves nobody for so long; default after 1s'),
    ...PLACE,
  },
  cache: {
    holds: field(keys, 'the least recently used goes first; default 10000 keys'),
    expires: field(period, 'default: never'),
    'on miss': field(oneOf('everybody loads', 'one loads'), 'default everybody loads'),
    ...PLACE,
  },
  store: {
    shards: field(count, 'keys are spread over so many, each with replicas of its own; default 1'),
    ...REPLICATION,
    work: field(distribution, 'processor time of a read or a write; default: none'),
    cores: field(count, 'default 1'),
    engine: field(
      oneOf('lsm', 'btree'),
      'of a store without replicas, whose costs are figures of the run; default: a log and a table in memory',
    ),
    'checks tokens': field(yes, 'refuses writers whose lock is over; default no'),
    ...PLACE,
  },
  queue: {
    redeliver: field(after, 'a message that is not done goes to another worker; default after 30s'),
    'give up': field(deliveries, 'then it is set aside; default after 5 deliveries'),
    work: field(distribution, 'processor time of each step of a message; default: none'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
  workers: {
    copies: field(count, 'default 1'),
    'at once': field(count, 'jobs that each copy works on; default 1'),
    'takes from': { ...field(text, 'a queue; default: it has jobs of its own'), names: 'queue' },
    inbox: field(
      yes,
      'what it does is counted in the database that it calls, and no has it done again when a message comes again; default: it only calls',
    ),
    locks: field(text, 'what it locks, reads, works on and writes; needs a call to a lock service'),
    work: field(distribution, 'processor time of a job; default 1ms'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
  'lock service': {
    copies: field(count, 'a group that agrees by majority; default 3'),
    lease: field(period, 'a lock that is not given back is free after that; default 1s'),
    ...PLACE,
  },
  monitor: {
    probes: field(every, 'asks whom it calls as a user would; default every 1s'),
    repairs: field(soon, 'the failures that its probes detect, for `orrery journey`; default: as the parts say'),
    ...PLACE,
  },
  payments: {
    work: field(distribution, 'how long a charge takes; default 1ms'),
    keys: field(oneOf('durable', 'ignored'), 'whether a repeated charge is recognised; default durable'),
    ...PLACE,
  },
  database: {
    isolation: field(
      oneOf('read committed', 'repeatable read', 'serializable'),
      'of transactions, as in PostgreSQL; default read committed',
    ),
    cores: field(count, 'queries that each node runs at the same time; default 4'),
    work: field(distribution, 'CPU time of a query: a plain call, or one statement of a transaction; default 1ms'),
    connections: field(connectionLimit, 'queries and transactions in progress; further ones are rejected; default 100'),
    'max connections': field(connectionLimit, 'another name for `connections`; default 100'),
    ...REPLICATION,
    ...PLACE,
  },
  'outbox service': {
    copies: field(count, 'default 1'),
    tells: field(
      oneOf('by outbox', 'after commit', 'before commit'),
      'a queue of what it has done in its database: a relay takes it there from an outbox, or the service calls the queue itself; default by outbox',
    ),
    timeout: field(period, 'for each statement and message; default 200ms'),
    work: field(distribution, 'processor time of a request; default 1ms'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
  relay: {
    reads: field(oneOf('table', 'log'), 'how it finds what is in the outbox; default table'),
    every: field(period, 'between two looks; default 50ms'),
    timeout: field(period, 'for each statement and message; default 200ms'),
    ...PLACE,
  },
  webhooks: {
    ordered: field(yes, 'events of one key arrive in their order; default no'),
    ...PLACE,
  },
  endpoint: {
    answers: field(oneOf('when stored', 'at once'), 'default when stored'),
    inbox: field(yes, 'an event that comes again has no second effect; default yes'),
    work: field(distribution, 'processor time of an event; default 1ms'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
  'event store': {
    numbered: field(
      oneOf('at insert', 'at commit'),
      'when an event gets its place in the order of all: as in a table, or in a log; default at insert',
    ),
    ...PLACE,
  },
  reactor: {
    follows: { ...needed(text, 'an event store'), names: 'event store' },
    'reacts to': field(text, 'events of this type; default asked, which is what the store was asked for'),
    appends: field(text, 'the type of the event that comes of it; default: none'),
    remembers: field(
      oneOf('afterwards', 'first'),
      'when it writes down how far it has come: what a crash interrupts is done again, or never; default afterwards',
    ),
    'at once': field(count, 'events that it works on; default 20'),
    work: field(distribution, 'processor time of an event; default 1ms'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
  projection: {
    follows: { ...needed(text, 'an event store, whose latest values it answers reads with'), names: 'event store' },
    gaps: field(oneOf('remembered', 'skipped'), 'numbers whose events are not committed yet; default remembered'),
    work: field(distribution, 'processor time of an event; default 20us'),
    ...PLACE,
  },
  warehouse: {
    stock: needed(count, 'pieces at the beginning: a read says how many are left, anything else buys one'),
    ...PLACE,
  },
  'card ledger': {
    timeout: field(period, 'for each request to the provider; default 200ms'),
    ...PLACE,
  },
  'card provider': {
    settles: field(every, 'sends its ledger a settlement file; default once a day'),
    work: field(distribution, 'processor time of a request; default 1ms'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
  stream: {
    checkpoints: field(every, 'of the windows that follow it; default every 500ms'),
    idle: field(after, 'without events for so long, its watermark follows its clock; default after 200ms'),
    ...PLACE,
  },
  windows: {
    follows: { ...needed(text, 'a stream, whose events it counts by key'), names: 'stream' },
    size: needed(period, 'of a window, or of the gap that ends a session'),
    slides: field(every, 'windows overlap; default: one begins when the last one ends'),
    sessions: field(yes, 'a window lasts while events keep coming; default no'),
    lateness: field(duration, 'how long after its end a window takes events; default 0'),
    answers: field(
      oneOf('with checkpoint', 'at once'),
      'at once is sooner, and says it again after a crash; default with checkpoint',
    ),
    copies: field(count, 'each for keys of its own; default 1'),
    ...PLACE,
  },
  log: {
    partitions: field(count, 'each on three brokers; default 2'),
    ...PLACE,
  },
  processor: {
    follows: { ...needed(text, 'a log, in which it answers each message with one of its own'), names: 'log' },
    commits: field(
      oneOf('together', 'before', 'after'),
      'how far it has read: in one transaction with its answers, or apart from them; default together',
    ),
    copies: field(count, 'of one consumer group; default 1'),
    work: field(distribution, 'how long a message takes; default 1ms'),
    ...PLACE,
  },
  'page reader': {
    lists: { ...needed(text, 'a database, whose keys it reads page by page, again and again'), names: 'database' },
    by: field(oneOf('cursor', 'offset', 'snapshot'), 'how it finds the next page; default cursor'),
    rows: field(count, 'of a page; default 10'),
    ...PLACE,
  },
  courier: {
    work: field(distribution, 'processor time of a parcel or a letter; default 1ms'),
    cores: field(count, 'default 1'),
    ...PLACE,
  },
};

/** Kinds of part that call any other. */
export const CALLERS: readonly string[] = [
  'clients',
  'balancer',
  'limiter',
  'cdn',
  'server',
  'workers',
  'monitor',
  'webhooks',
  'reactor',
];

/** Kinds of part that call only these. */
export const CALLS_ONLY: Readonly<Record<string, readonly string[]>> = {
  'outbox service': ['database', 'queue'],
  relay: ['database', 'queue'],
  'card ledger': ['card provider'],
};

/** What can be said of the calls of a kind of part, where that is not everything. Every call may have `connections`. */
export const SAID_OF_CALLS: Readonly<Record<string, readonly string[]>> = {
  cdn: ['timeout'],
  monitor: [],
  'outbox service': [],
  relay: [],
  'card ledger': [],
  webhooks: ['timeout', 'retries', 'backoff', 'breaker'],
};
