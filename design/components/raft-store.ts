/** The `raft store` component. */
import { raft } from '../../models/raft/raft.ts';
import { ms } from '../../sim/index.ts';
import { field, valueOf } from '../core/field.ts';
import { MAX_DURATION, TICKS } from '../core/limits.ts';
import { term } from '../core/terms.ts';
import { period } from '../core/value-types.ts';
import { IN_LEDGER, linearizabilityCheck } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { tableHolding } from '../framework/holdings.ts';
import { leaderChecks } from '../framework/replica-checks.ts';
import { roundTripOf } from '../framework/replication.ts';
import { asNode, defined, refsOf } from '../framework/site.ts';
import {
  CORES,
  cpuOf,
  instancesField,
  optionalServiceTimeField,
  SHARDING,
  SHARDS,
} from '../framework/standard-fields.ts';
import { pathTo, problemIf } from '../framework/validation.ts';
import { raftLog } from '../observation/replica-readers.ts';

const MEMBERS = instancesField('The number of nodes in the Raft group of each shard. A majority must be available.', {
  usual: 3,
  max: 100,
});

const ELECTION_TIMEOUT = field(
  'election timeout',
  period,
  'A follower starts an election after one to two times this long without a leader.',
  {
    absent: '300ms more than a round trip between its regions',
    limit: MAX_DURATION,
  },
);

const OPERATION_TIME = optionalServiceTimeField('The CPU time of one read or write on the leader.');

const HEARTBEAT = ms(50);

export const RAFT_STORE: ComponentType = {
  ...term('raft store', { key: 'consensus kv store', synonyms: ['raft', 'etcd'] }),
  description:
    'A linearizable key-value store on Raft, like etcd. Its nodes elect a leader and forward requests to it, and a minority serves nothing.',
  fields: [MEMBERS, SHARDS, SHARDING, ELECTION_TIMEOUT, OPERATION_TIME, CORES],
  storesValues: true,
  isConsensusGroup: true,
  usage: (store, { run }) => [
    { ...TICKS, path: pathTo(store), amount: (run / HEARTBEAT) * valueOf(store, MEMBERS) * valueOf(store, SHARDS) },
  ],
  validate: (store, design) =>
    problemIf(
      design.valuesOf(store, ELECTION_TIMEOUT).some((time) => time <= HEARTBEAT),
      pathTo(store, ELECTION_TIMEOUT),
      'the leader sends a heartbeat every 50ms; expected a longer time',
    ),
  holding: (subject) => ({ ...tableHolding(subject, subject.use({ raftLog }).raftLog), log: true }),
  checks: { writes: IN_LEDGER, reads: linearizabilityCheck(), ...leaderChecks('raft') },
  build: (store, site) =>
    asNode({
      ...cpuOf(store),
      actor: site.use({ raft }).raft({
        nodes: refsOf(site, store.name),
        electionTimeout: valueOf(store, ELECTION_TIMEOUT) ?? roundTripOf(store, site) + ms(300),
        heartbeat: HEARTBEAT,
        // The ledger reads the whole log.
        snapshotEvery: Infinity,
        ...defined({ serviceTime: valueOf(store, OPERATION_TIME) }),
      }),
    }),
};
