/** The fields of a leaderless store on a hash ring, and their values in Apache Cassandra. */
import type { Micros } from '../../sim/index.ts';
import { field, type Field } from '../core/field.ts';
import { MAX_DURATION, upTo } from '../core/limits.ts';
import { either } from '../core/record-types.ts';
import { ABSENT, FOREVER, forever, never } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, every, oneOf, period, rateLimit, yesOrNo } from '../core/value-types.ts';
import { OFF } from './call-fields.ts';
import type { Preset } from './preset.ts';
import { instancesField, optionalServiceTimeField } from './standard-fields.ts';

export const MAX_NODES = 100;

export const NODES: Field<number> = {
  ...instancesField(
    'The number of nodes in the ring. The action `scale` adds and removes nodes, and their keys move.',
    { usual: 3, max: MAX_NODES },
  ),
  synonyms: ['nodes'],
};

export const REPLICATION_FACTOR = field(
  'replication factor',
  count,
  'N: the number of nodes that store each key, spread over regions and then zones. With a local level or `each quorum`, it applies to each region if all have that many nodes.',
  {
    absent: '3, or all nodes if there are fewer',
    synonyms: ['n', 'rf', 'replicas'],
  },
);

const LEVELS = [
  'one',
  'two',
  'three',
  term('quorum', { synonyms: ['majority'] }),
  'all',
  'local one',
  'local quorum',
  'each quorum',
] as const;

/** A number of replicas, or a consistency level. */
export type Level = number | Extract<(typeof LEVELS)[number], string> | 'quorum' | 'any';

export const READ_QUORUM = field(
  'read quorum',
  either<Level>(count, oneOf(...LEVELS)),
  'R: the number of replicas that a read waits for. If R + W ≤ N, it can miss the last write. Local levels count the replicas in the region of the coordinator.',
  { default: 'quorum', synonyms: ['r', 'read consistency', 'read consistency level'] },
);
export const WRITE_QUORUM = field(
  'write quorum',
  either<Level>(count, oneOf(...LEVELS, 'any')),
  'W: the number of replicas that must have a write. With `any`, a hint is enough.',
  {
    default: 'quorum',
    synonyms: ['w', 'write consistency', 'write consistency level'],
  },
);

export const SLOPPY = field(
  'sloppy quorum',
  yesOrNo,
  'Whether other nodes stand in for unreachable replicas, and pass their writes on later. Two quorums then need not overlap.',
  { default: 'no' },
);

export const READ_REPAIR = field(
  'read repair',
  oneOf(
    term('yes', { synonyms: ['blocking', 'true'] }),
    'background',
    term('no', { synonyms: ['false', 'off', 'none'] }),
  ),
  'Whether a read updates stale replicas. With `yes`, it updates those of its quorum before it returns, as in Cassandra. With `background`, a later read can still return an older value.',
  { default: 'yes' },
);

export const ANTI_ENTROPY = field(
  'anti entropy',
  every,
  'The interval at which each node compares its Merkle trees with those of one other node.',
  {
    default: '1s',
    ticks: 'per node',
    keywords: Object.fromEntries(Object.keys(OFF).map((word) => [word, FOREVER])),
  },
);

export const CONFLICTS = field(
  'conflicts',
  oneOf(
    term('last write wins', { synonyms: ['lww', 'timestamps'] }),
    term('version vectors', { synonyms: ['vector clocks'] }),
  ),
  'How versions are ordered. `last write wins` trusts the wall clocks of the nodes. With `version vectors`, a write replaces the values that existed when it was sent, concurrent values are kept, and a read returns the latest of them.',
  { default: 'last write wins', synonyms: ['conflict resolution', 'versioning'] },
);

export const VIRTUAL_NODES = field(
  'virtual nodes',
  count,
  'The number of positions of each node on the hash ring. More spread the keys more evenly.',
  { default: '32', synonyms: ['vnodes', 'num tokens'], limit: upTo(1_024) },
);

export const OPERATION_TIME = optionalServiceTimeField(
  'The CPU time of a read or a write on each node that takes part.',
);

export const TIMEOUT = field('timeout', period, 'The time after which a node considers another unreachable.', {
  absent: 'the `read timeout` or `write timeout`, or a quarter of it with a sloppy quorum',
  keywords: { '100ms more than a round trip between its regions': ABSENT },
  limit: MAX_DURATION,
});

const waitField = (operation: string, usual: string): Field<Micros> =>
  field(
    `${operation} timeout`,
    period,
    `The longest time that a node waits for the replicas of a ${operation}. If \`timeout\` is set, the default is four times that.`,
    {
      default: usual,
      source: `Cassandra: ${operation}_request_timeout`,
      keywords: { 'four times the timeout': ABSENT },
      synonyms: [`${operation} request timeout`, `${operation} request timeout in ms`],
      limit: MAX_DURATION,
    },
  );

export const READ_TIMEOUT = waitField('read', '5s');
export const WRITE_TIMEOUT = waitField('write', '2s');

export const SPECULATIVE_RETRY = field(
  'speculative retry',
  either<Micros | 'always' | 'p99'>(oneOf('always', term('p99', { synonyms: ['99p', '99percentile'] })), period),
  'The delay after which a read asks more than R replicas. With `always`, it asks all at once.',
  { absent: 'always, or p99 if R is 1', keywords: never(FOREVER) },
);

export const HINTS = field(
  'hinted handoff',
  yesOrNo,
  'Whether a coordinator keeps the writes that a replica has missed, and replays them later. These hints do not count towards a quorum.',
  { default: 'no', synonyms: ['hinted handoff enabled', 'hints'] },
);

export const HINT_WINDOW = field('hint window', period, 'The downtime after which a replica gets no further hints.', {
  default: '3h',
  synonyms: ['max hint window', 'max hint window in ms'],
  keywords: forever(FOREVER),
});

export const HANDOFF_INTERVAL = field('handoff interval', every, 'The interval at which a node replays its hints.', {
  default: '250ms',
  ticks: 'per node',
});

export const SYNC = field(
  'commit log sync',
  oneOf('batch', 'periodic'),
  'With `batch`, a replica syncs a write before it acknowledges it. With `periodic`, recent writes survive a `kill`, but not a `crash`.',
  { default: 'batch', synonyms: ['commitlog sync'] },
);

export const SYNC_PERIOD = field('commit log sync period', every, 'The interval between periodic syncs.', {
  default: '10s',
  synonyms: ['commitlog sync period', 'commitlog sync period in ms'],
  ticks: 'per node',
});

export const REPAIR_AFTER_CRASH = field(
  'repair after crash',
  yesOrNo,
  'Whether a restarted node fetches the writes that it had not synced from the other replicas.',
  { default: 'yes' },
);

export const BOOTSTRAP = field(
  'bootstrap',
  yesOrNo,
  'Whether, after `scale`, a new owner loads its keys before it serves reads. It gets the writes meanwhile.',
  { default: 'no', synonyms: ['auto bootstrap'] },
);

export const STREAMING_RATE = field(
  'streaming rate',
  rateLimit,
  'The rate at which each node moves keys after `scale`.',
  {
    default: '1000/s',
  },
);

export const CASSANDRA: Preset = {
  name: 'cassandra',
  product: 'Apache Cassandra 4.1',
  source: 'https://cassandra.apache.org/doc/4.1/cassandra/configuration/cass_yaml_file.html',
  values: [
    { field: HINTS, text: 'yes', setting: 'hinted_handoff_enabled' },
    { field: HINT_WINDOW, text: '3h', setting: 'max_hint_window' },
    { field: HANDOFF_INTERVAL, text: '10s', setting: 'HintsService.startDispatch' },
    { field: ANTI_ENTROPY, text: 'never', setting: 'nodetool repair' },
    { field: SYNC, text: 'periodic', setting: 'commitlog_sync' },
    { field: SYNC_PERIOD, text: '10s', setting: 'commitlog_sync_period' },
    { field: READ_REPAIR, text: 'blocking', setting: 'read_repair' },
    { field: SPECULATIVE_RETRY, text: 'p99', setting: 'speculative_retry' },
    { field: BOOTSTRAP, text: 'yes', setting: 'auto_bootstrap' },
  ],
  differences: [
    'Both levels default to `quorum`, whereas most drivers default to `LOCAL_ONE`.',
    'The `replication factor` counts the replicas in all regions, unless a level is local or `each quorum`.',
    'A node that has lost unsynced writes fetches them when it restarts, unless `repair after crash` is `no`; Cassandra needs `nodetool repair`.',
    'The coordinator assigns timestamps, whereas most drivers use the clock of the client.',
    'A node marks a peer as down after one failed call, not by gossip.',
    'There are no lightweight transactions.',
    'Callers are not token-aware, but only replicas spend the `service time`.',
    'Nodes join together and without the ring delay of 30 s, and have 32 random tokens instead of 16 balanced ones.',
  ],
};
