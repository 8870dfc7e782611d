/** The decisions about the components that cache, store and deliver data. */
import {
  capacity,
  CLOCK,
  connecting,
  CORES,
  DEDUPLICATION,
  having,
  INSTANCES,
  READ_FROM,
  TIMEOUT,
  type Decision,
  type Decisions,
} from './decision.ts';

const policy = (values: Readonly<Record<string, string>>): Decision => ({ topic: 'data', values });

const VIRTUAL_NODES: Decision = { topic: 'load', values: { 100: 'The ring is larger.' } };
const SHARDS = capacity('More machines cost more, and the data must be moved.');

const CACHE: Decisions = {
  instances: INSTANCES,
  cores: CORES,
  capacity: capacity('Each node needs more memory.'),
  ttl: { topic: 'both', more: 'Values are stale for longer.', less: 'The store gets more reads.', start: 1_000_000 },
  'ttl jitter': { topic: 'load', values: { '50%': 'Entries expire sooner on average.' }, applies: having('ttl') },
  'single flight': { topic: 'load', values: { yes: 'Readers of a missing key wait for one load.' } },
  'lock timeout': { topic: 'load', less: 'A slow load can be repeated.', applies: having('single flight') },
  leases: policy({ yes: 'A fill that overlaps a write is discarded, so hot keys miss more often.' }),
  'write policy': policy({
    invalidate: 'The first read after each write misses.',
    'write through': 'Each write also waits for the cache.',
  }),
  eviction: { topic: 'load', values: { lfu: 'New popular keys enter slowly.', lru: 'A scan evicts popular keys.' } },
  sharding: { topic: 'load', values: { 'consistent hash': 'Keys are spread less evenly than by `modulo`.' } },
  'virtual nodes': VIRTUAL_NODES,
  clock: CLOCK,
};

const REPLICATED_STORE: Decisions = {
  cores: CORES,
  shards: SHARDS,
  // The number of replicas is filled in.
  replicas: {
    topic: 'both',
    values: {
      '#, semi-sync': 'Each write waits for a replica.',
      '#, sync': 'Each write waits for the slowest replica.',
      '#, async': 'A failover can lose acknowledged writes.',
    },
  },
  'read from': { ...READ_FROM, applies: having('replicas') },
  'primary after write': {
    topic: 'data',
    values: { '2s': 'The primary serves more reads, and each client must remember when it last wrote.' },
    more: 'The primary serves more reads.',
    applies: having('replicas'),
  },
  failover: {
    topic: 'both',
    more: 'A failed primary is replaced later.',
    less: 'A short pause causes a failover.',
    start: 2_000_000,
    applies: having('replicas'),
  },
  'failover policy': {
    ...policy({ majority: 'Without a majority of the nodes, there is no primary.' }),
    applies: having('replicas'),
  },
  strict: { ...policy({ yes: 'Writes fail while too few replicas are up.' }), applies: having('replicas') },
  'max connections': { topic: 'load', more: 'Each connection takes memory on the store.' },
  deduplication: DEDUPLICATION,
};

const QUORUM = {
  quorum: 'Requests wait for a majority of the replicas, and fail without one.',
  all: 'Requests fail while any replica is down.',
};

const QUORUM_STORE: Decisions = {
  instances: INSTANCES,
  cores: CORES,
  'replication factor': { topic: 'both', values: { 3: 'Each key is stored three times.' } },
  'read quorum': { topic: 'both', values: { ...QUORUM, one: 'Reads can miss the last write.' } },
  'write quorum': { topic: 'both', values: { ...QUORUM, one: 'A write can exist on only one node.' } },
  'sloppy quorum': {
    topic: 'both',
    values: { yes: 'Reads can miss the last write.', no: "Writes fail without a quorum of the key's own replicas." },
  },
  'hinted handoff': policy({ yes: 'Coordinators store the writes of replicas that are down.' }),
  'read repair': policy({ yes: 'A read waits until stale replicas are updated.' }),
  'speculative retry': { topic: 'load', values: { always: 'Every replica serves every read.' } },
  'anti entropy': { topic: 'data', less: 'Comparing replicas adds load.', start: 1_000_000 },
  conflicts: policy({ 'version vectors': 'Clients must merge concurrent versions.' }),
  'commit log sync': policy({ batch: 'Each write waits for the disk.' }),
  'repair after crash': policy({ yes: 'A restart takes longer.' }),
  bootstrap: policy({ yes: 'A new node serves reads later.' }),
  'virtual nodes': VIRTUAL_NODES,
};

const MAX_ATTEMPTS: Decision = {
  topic: 'both',
  more: 'A poison message is tried more often.',
  less: 'Messages are given up sooner.',
  // A single attempt avoids duplicates only by losing the message of every failed job.
  least: 2,
  start: 3,
};

const DEAD_LETTER_QUEUE: Decision = {
  topic: 'both',
  choices: connecting(
    'dead letter queue',
    ({ name, type }, all) => type.name === 'queue' && !all.some(({ calls }) => calls.some(({ to }) => to === name)),
    'Dead letters are not processed until they are inspected and sent again.',
  ),
};

const QUEUE: Decisions = {
  'visibility timeout': {
    topic: 'both',
    more: 'The message of a crashed worker waits longer for its next delivery.',
    less: 'A slow job can run twice.',
    start: 5_000_000,
  },
  'max attempts': MAX_ATTEMPTS,
  'dead letter queue': DEAD_LETTER_QUEUE,
  priorities: { topic: 'load', values: { yes: 'Messages of low priority can starve.' } },
  ordered: policy({ yes: 'A slow or failing message holds up the others of its key.' }),
  deduplication: DEDUPLICATION,
  'max length': { topic: 'load', more: 'Messages can wait longer.', less: 'Publishes are rejected during bursts.' },
  clock: CLOCK,
};

const PARTITIONED_LOG: Decisions = {
  partitions: capacity('Existing keys move to other partitions, which breaks their order once.'),
  'replication factor': policy({ 3: 'Each message is stored three times.' }),
  acks: policy({ all: 'Each publish waits for the in-sync replicas.' }),
  'min in sync replicas': {
    topic: 'both',
    values: { 2: 'Publishes fail while fewer replicas are in sync.', 1: 'A message can exist on only one broker.' },
  },
  deduplication: DEDUPLICATION,
  'flush interval': policy({ 0: 'Each publish waits for the disk.' }),
  'unclean leader election': policy({ no: 'A partition is unavailable while no in-sync replica is up.' }),
  'broker session timeout': { topic: 'load', less: 'A short pause moves the partitions of a broker.' },
};

const LOG_PROCESSOR: Decisions = {
  instances: INSTANCES,
  concurrency: { topic: 'load', more: 'Its callees get more calls at once.' },
  commit: policy({
    after: 'A crash repeats the messages of a batch.',
    transactional: 'The output must be in the same transaction as the offsets.',
  }),
  'session timeout': {
    topic: 'both',
    more: 'The partitions of a crashed member move later.',
    less: 'A short pause causes a rebalance.',
  },
  'max poll interval': { topic: 'both', more: 'A hung member keeps its partitions for longer.' },
  'max poll records': { topic: 'both', less: 'Smaller batches need more fetches and commits.' },
  'max attempts': MAX_ATTEMPTS,
  'dead letter queue': DEAD_LETTER_QUEUE,
};

/** By the name of a component type. */
export const DATA_DECISIONS: Readonly<Record<string, Decisions>> = {
  cache: CACHE,
  'kv store': { ...REPLICATED_STORE, fencing: policy({ yes: 'Each write must carry the token of its lock.' }) },
  'sql database': {
    ...REPLICATED_STORE,
    'semi sync timeout': {
      ...policy({ never: 'Writes block while no replica is reachable.' }),
      applies: having('semi sync timeout'),
    },
    'wait point': {
      ...policy({ 'after sync': 'A commit holds its locks until a replica has it.' }),
      applies: having('semi sync timeout'),
    },
    isolation: policy({
      'repeatable read': 'Conflicting transactions fail, and must be retried.',
      serializable: 'Conflicting transactions fail, and must be retried.',
    }),
  },
  'quorum store': QUORUM_STORE,
  'raft store': {
    cores: CORES,
    shards: SHARDS,
    'election timeout': {
      topic: 'load',
      more: 'A failed leader is replaced later.',
      less: 'A short pause causes an election.',
    },
  },
  'lock service': { lease: { topic: 'both', more: 'The lock of a crashed holder is released later.' }, clock: CLOCK },
  queue: QUEUE,
  'partitioned log': PARTITIONED_LOG,
  'log processor': LOG_PROCESSOR,
  courier: { deduplication: DEDUPLICATION },
  'payment service': { 'idempotency keys': policy({ durable: 'The service must store a key for each charge.' }) },
  'card ledger': { timeout: TIMEOUT },
  'outbox service': { instances: INSTANCES, publish: policy({ outbox: 'Events are published later, by a relay.' }) },
  'outbox relay': {
    mode: policy({ cdc: "The relay needs the database's change log." }),
    'poll interval': { topic: 'load', less: 'The database gets more queries.' },
  },
  'event store': { 'sequence numbers': policy({ 'at commit': 'Commits are serialised.' }) },
  'event handler': {
    checkpoint: policy({ after: 'A crash repeats an event.' }),
    concurrency: { topic: 'load', more: 'Its callees get more calls at once.' },
    cores: CORES,
  },
  projection: { gaps: policy({ tracked: 'The projection waits for uncommitted events.' }) },
  paginator: {
    pagination: policy({ cursor: 'Readers cannot jump to a page.', snapshot: 'Each listing holds a transaction.' }),
  },
  'webhook receiver': {
    ack: policy({ 'after storing': 'The sender waits until the event is stored.' }),
    inbox: policy({ yes: 'The receiver stores the id of each event.' }),
  },
  'webhook sender': { ordered: policy({ yes: 'A failing event holds up the others of its key.' }) },
  'window aggregator': {
    instances: INSTANCES,
    emit: policy({ 'on checkpoint': 'Results appear later.' }),
    'allowed lateness': { topic: 'data', more: 'Windows keep their state for longer.', start: 5_000_000 },
  },
};
