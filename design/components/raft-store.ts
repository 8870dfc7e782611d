/** The `raft store` component. */
import { raft } from '../../models/raft/raft.ts';
import { durationText, ms, type Micros } from '../../sim/index.ts';
import { ABSENT } from '../core/special-values.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { MAX_DURATION, TICKS } from '../core/limits.ts';
import { term } from '../core/terms.ts';
import { period } from '../core/value-types.ts';
import { IN_LEDGER, linearizabilityCheck } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { retryHandlingOf, STORE_DEDUPLICATION, withDeduplication } from '../framework/deduplication.ts';
import { tableHolding } from '../framework/holdings.ts';
import type { Preset } from '../framework/preset.ts';
import { leaderChecks } from '../framework/replica-checks.ts';
import { roundTripOf } from '../framework/replication.ts';
import { asNode, defined, refOf, refsOf, WARM_UP } from '../framework/site.ts';
import {
  CORES,
  cpuOf,
  instancesField,
  optionalServiceTimeField,
  SHARDING,
  SHARDS,
} from '../framework/standard-fields.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { raftLog } from '../observation/replica-readers.ts';

const MEMBERS: Field<number> = {
  ...instancesField('The number of nodes in the Raft group of each shard. A majority must be available.', {
    usual: 3,
    max: 100,
  }),
  synonyms: ['replicas', 'nodes', 'members'],
};

const REQUEST_TIMEOUT = field(
  'request timeout',
  period,
  'The time for which a node waits for a majority, or for the leader to which it has forwarded a request. The request then fails.',
  { default: '7s', source: 'etcd: 5s plus two election timeouts' },
);
const ELECTION_TIMEOUT = field(
  'election timeout',
  period,
  'A follower starts an election after one to two times this long without a leader. The default is longer by a round trip between its regions.',
  {
    default: '1s',
    source: 'etcd: --election-timeout',
    keywords: { '300ms more than a round trip between its regions': ABSENT },
    limit: MAX_DURATION,
  },
);

const OPERATION_TIME = optionalServiceTimeField('The CPU time of one read or write on the leader.');

const HEARTBEAT = field(
  'heartbeat interval',
  period,
  'The time between two heartbeats of the leader. The default is at most a third of `election timeout`.',
  {
    default: '100ms',
    source: 'etcd: --heartbeat-interval',
    synonyms: ['heartbeat'],
    limit: MAX_DURATION,
  },
);

const MIN_HEARTBEAT = ms(50);

const ETCD: Preset = {
  name: 'etcd',
  product: 'etcd 3.5',
  source: 'https://etcd.io/docs/v3.5/tuning/',
  values: [{ field: ELECTION_TIMEOUT, text: '1s', setting: '--election-timeout' }],
  differences: ['There are no leases, watches, snapshots or changes of members.'],
};

const heartbeatOf = (store: Component): Micros =>
  givenValue(store, HEARTBEAT) ??
  Math.min(valueOf(store, HEARTBEAT), Math.max(MIN_HEARTBEAT, Math.floor(valueOf(store, ELECTION_TIMEOUT) / 3)));

function validate(store: Component, design: Validation): readonly Inconsistency[] {
  const interval = givenValue(store, HEARTBEAT) ?? MIN_HEARTBEAT;
  const timeouts = [...design.valuesOf(store, ELECTION_TIMEOUT), valueOf(store, ELECTION_TIMEOUT)];
  return problemIf(
    timeouts.some((time) => time <= interval),
    pathTo(store, ELECTION_TIMEOUT),
    `the leader sends a heartbeat every ${durationText(interval)}; expected a longer time, or a shorter \`${HEARTBEAT.name}\``,
  );
}

export const RAFT_STORE: ComponentType = {
  ...term('raft store', { key: 'consensus kv store', synonyms: ['raft', 'etcd'] }),
  description:
    'A linearizable key-value store on Raft, like etcd. Its nodes elect a leader and forward requests to it, and a minority serves nothing.',
  fields: [
    MEMBERS,
    SHARDS,
    SHARDING,
    ELECTION_TIMEOUT,
    HEARTBEAT,
    REQUEST_TIMEOUT,
    OPERATION_TIME,
    CORES,
    STORE_DEDUPLICATION,
  ],
  presets: [ETCD],
  storesValues: true,
  isolatesUpdates: () => false,
  isConsensusGroup: true,
  usage: (store, { run }) => [
    {
      ...TICKS,
      path: pathTo(store),
      amount: (run / heartbeatOf(store)) * valueOf(store, MEMBERS) * valueOf(store, SHARDS),
    },
  ],
  validate,
  failoverTimers: () => [[REQUEST_TIMEOUT, '1s']],
  holding: (subject) => ({ ...tableHolding(subject, subject.use({ raftLog }).raftLog), log: true }),
  checks: { writes: IN_LEDGER, reads: linearizabilityCheck(retryHandlingOf), ...leaderChecks('raft') },
  build(store, site) {
    const isStated = isSet(store, ELECTION_TIMEOUT) || store.preset === ETCD.name;
    const electionTimeout = valueOf(store, ELECTION_TIMEOUT) + (isStated ? 0 : roundTripOf(store, site));
    // A design describes a cluster that is running when the clients start.
    const startsLate = 2 * (electionTimeout + roundTripOf(store, site)) >= WARM_UP;
    const member = site.use({ raft }).raft({
      nodes: refsOf(site, store.name),
      electionTimeout,
      heartbeat: heartbeatOf(store),
      ...(startsLate && { firstCandidate: refOf(site, store.name).id }),
      // The ledger reads the whole log.
      snapshotEvery: Infinity,
      maxWait: valueOf(store, REQUEST_TIMEOUT),
      ...defined({ serviceTime: valueOf(store, OPERATION_TIME) }),
    });
    return asNode({ ...cpuOf(store), actor: withDeduplication(member, store, site) });
  },
};
