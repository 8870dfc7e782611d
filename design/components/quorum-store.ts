/** The `quorum store` component. */
import { dynamoNode } from '../../models/dynamo/dynamo-node.ts';
import type { DynamoOptions } from '../../models/dynamo/dynamo-settings.ts';
import { timestamps } from '../../models/versioning/timestamps.ts';
import { ms } from '../../sim/index.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { MAX_DURATION, upTo } from '../core/limits.ts';
import { either } from '../core/record-types.ts';
import { FOREVER } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, every, oneOf, period, yesOrNo } from '../core/value-types.ts';
import { actionsOn, largestScale, NEW_SCALE, SCALE, type ActionHandler } from '../framework/actions.ts';
import { OFF } from '../framework/call-fields.ts';
import { IN_LEDGER, linearizabilityCheck, ownWrites } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { locationOf } from '../framework/placement.ts';
import { convergenceOf } from '../framework/replica-checks.ts';
import { roundTripOf } from '../framework/replication.ts';
import { asNode, defined, refsOf, type Topology } from '../framework/site.ts';
import { CORES, cpuOf, instancesField, optionalServiceTimeField } from '../framework/standard-fields.ts';
import { noEffectIf, pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { quorumValues } from '../observation/replica-readers.ts';

const MAX_NODES = 100;

const NODES: Field<number> = {
  ...instancesField(
    'The number of nodes in the ring. The action `scale` adds and removes nodes, and their keys move.',
    { usual: 3, max: MAX_NODES },
  ),
  synonyms: ['nodes'],
};

const REPLICATION_FACTOR = field(
  'replication factor',
  count,
  'N: the number of nodes that store each key, in different zones if possible.',
  {
    absent: '3, or all nodes if there are fewer',
    synonyms: ['n', 'rf'],
  },
);

const quorumSize = either<number | 'one' | 'quorum' | 'all'>(
  count,
  oneOf('one', term('quorum', { synonyms: ['majority'] }), 'all'),
);

const READ_QUORUM = field(
  'read quorum',
  quorumSize,
  'R: the number of replicas that a read waits for. If R + W ≤ N, it can miss the last write.',
  { default: 'quorum', synonyms: ['r', 'read consistency'] },
);
const WRITE_QUORUM = field('write quorum', quorumSize, 'W: the number of replicas that must have a write on disk.', {
  default: 'quorum',
  synonyms: ['w', 'write consistency'],
});

const SLOPPY = field(
  'sloppy quorum',
  yesOrNo,
  'Whether other nodes stand in for unreachable replicas, and pass their writes on later (hinted handoff). Two quorums then need not overlap.',
  { default: 'no', synonyms: ['hinted handoff'] },
);

const READ_REPAIR = field(
  'read repair',
  oneOf(
    term('yes', { synonyms: ['blocking', 'true'] }),
    'background',
    term('no', { synonyms: ['false', 'off', 'none'] }),
  ),
  'Whether a read updates stale replicas. With `yes`, it updates those of its quorum before it returns, as in Cassandra. With `background`, a later read can still return an older value.',
  { default: 'yes' },
);

const ANTI_ENTROPY = field(
  'anti entropy',
  every,
  'The interval at which each node compares its Merkle trees with those of one other node.',
  {
    default: '1s',
    ticks: 'per node',
    keywords: Object.fromEntries(Object.keys(OFF).map((word) => [word, FOREVER])),
  },
);

const CONFLICTS = field(
  'conflicts',
  oneOf(
    term('last write wins', { synonyms: ['lww', 'timestamps'] }),
    term('version vectors', { synonyms: ['vector clocks'] }),
  ),
  'How versions are ordered. `last write wins` trusts the wall clocks of the nodes. With `version vectors`, a write first reads its key, concurrent values are kept, and a read returns the latest of them.',
  { default: 'last write wins', synonyms: ['conflict resolution', 'versioning'] },
);

const VIRTUAL_NODES = field(
  'virtual nodes',
  count,
  'The number of positions of each node on the hash ring. More spread the keys more evenly.',
  { default: '32', synonyms: ['vnodes'], limit: upTo(1_024) },
);

const OPERATION_TIME = optionalServiceTimeField('The CPU time of a read or a write on each node that takes part.');

const TIMEOUT = field('timeout', period, 'The time after which a node considers another unreachable.', {
  absent: '100ms more than a round trip between its regions',
  limit: MAX_DURATION,
});

/** The key of the number of nodes that are in the ring at the start, if others join later. */
const MEMBERS = 'members';

const membersOf = (store: Component): number => (store.values[MEMBERS] as number | undefined) ?? valueOf(store, NODES);
const replicasOf = (store: Component): number => valueOf(store, REPLICATION_FACTOR) ?? Math.min(3, membersOf(store));

function sizeOf(store: Component, quorum: typeof READ_QUORUM): number {
  const size = valueOf(store, quorum);
  const all = replicasOf(store);
  return typeof size === 'number' ? size : { one: 1, quorum: Math.floor(all / 2) + 1, all }[size];
}

/** Returns the options that decide where a value is, and which value wins. */
function ringOptions(store: Component, topology: Topology): DynamoOptions {
  const nodes = refsOf(topology, store.name);
  const zones = nodes.map(({ id }, i) => [id, Object.values(locationOf(store, i)).join()] as const);
  return {
    nodes,
    ...(membersOf(store) < nodes.length && { members: nodes.slice(0, membersOf(store)).map(({ id }) => id) }),
    ...(zones.some(([, zone]) => zone !== '') && { zones: Object.fromEntries(zones) }),
    replicas: replicasOf(store),
    readQuorum: sizeOf(store, READ_QUORUM),
    writeQuorum: sizeOf(store, WRITE_QUORUM),
    ...(valueOf(store, CONFLICTS) === 'last write wins' && { versioning: topology.use({ timestamps }).timestamps() }),
    virtualNodes: valueOf(store, VIRTUAL_NODES),
    ranges: 12 * nodes.length,
  };
}

const scaleRing: ActionHandler = {
  type: SCALE,
  initialValue: membersOf,
  validate(action, store) {
    const to = valueOf(action, NEW_SCALE);
    const message = `expected ${replicasOf(store)} to ${MAX_NODES} nodes, because each key has ${replicasOf(store)} replicas`;
    return to < replicasOf(store) || to > MAX_NODES ? [{ field: NEW_SCALE, message }] : [];
  },
  steps(action, store, site) {
    const all = actionsOn(store, SCALE);
    const previous = all[all.indexOf(action) - 1];
    const from = previous === undefined ? membersOf(store) : valueOf(previous, NEW_SCALE);
    const to = valueOf(action, NEW_SCALE);
    const nodes = refsOf(site, store.name);
    const changes = nodes
      .slice(Math.min(from, to), Math.max(from, to))
      .map(({ id }) => ({ node: id, status: to > from ? 'in' : 'out' }));
    const orders = nodes.flatMap((target) => changes.map((payload) => ({ target, message: 'change', payload })));
    return orders.length === 0 ? [] : [{ label: `scale ${store.name} to ${to}`, orders }];
  },
};

function validate(store: Component, design: Validation): readonly Inconsistency[] {
  if ([NODES, REPLICATION_FACTOR].some((one) => design.isUnparsed(store, one))) return [];
  const replicas = replicasOf(store);
  const hasNoSpare = Math.max(valueOf(store, NODES), ...design.valuesOf(store, NODES)) === replicas;
  const reason = 'every node holds every key; raise `instances` above the `replication factor`';
  return [
    ...problemIf(
      replicas > membersOf(store),
      pathTo(store, REPLICATION_FACTOR),
      `${replicas} replicas need as many nodes, and there are ${membersOf(store)}; raise \`instances\``,
    ),
    ...[READ_QUORUM, WRITE_QUORUM].flatMap((one) =>
      problemIf(
        sizeOf(store, one) > replicas,
        pathTo(store, one),
        `a key has only ${replicas} replicas; lower it, or raise \`replication factor\``,
      ),
    ),
    ...noEffectIf(hasNoSpare && valueOf(store, SLOPPY), pathTo(store, SLOPPY), reason),
    ...noEffectIf(hasNoSpare && isSet(store, VIRTUAL_NODES), pathTo(store, VIRTUAL_NODES), reason),
  ];
}

export const QUORUM_STORE: ComponentType = {
  // Only the key is reserved, so a design can still have a custom type with this name.
  ...term('quorum store', { key: 'leaderless kv store', synonyms: ['cassandra', 'dynamo'] }),
  description:
    'A leaderless key-value store on a hash ring, modelled on Dynamo and Cassandra. Any node coordinates a request, and waits for a quorum of its replicas. A retry is applied again.',
  fields: [
    NODES,
    REPLICATION_FACTOR,
    READ_QUORUM,
    WRITE_QUORUM,
    SLOPPY,
    READ_REPAIR,
    ANTI_ENTROPY,
    CONFLICTS,
    VIRTUAL_NODES,
    OPERATION_TIME,
    CORES,
    TIMEOUT,
  ],
  storesValues: true,
  isLeaderless: true,
  actions: [scaleRing],
  validate,
  derive: (store) =>
    largestScale(store) > membersOf(store)
      ? { ...store.values, [MEMBERS]: membersOf(store), [NODES.key]: largestScale(store) }
      : store.values,
  holding(subject) {
    const options = ringOptions(subject.component, subject);
    const rows = subject.use({ quorumValues }).quorumValues(options);
    return { unit: 'writes', shards: [{ nodes: options.nodes, rows, appliesRetries: true, mayDiscard: true }] };
  },
  checks: {
    writes: IN_LEDGER,
    reads: linearizabilityCheck(() => ({ appliesRetries: true })),
    convergence: {
      traffic: ownWrites,
      build: (subject) => convergenceOf(subject, ringOptions(subject.component, subject)),
    },
  },
  isUniform: () => true,
  build(store, site) {
    const timeout = valueOf(store, TIMEOUT) ?? roundTripOf(store, site) + ms(100);
    const interval = valueOf(store, ANTI_ENTROPY);
    return asNode({
      ...cpuOf(store),
      actor: site.use({ dynamoNode }).dynamoNode({
        ...ringOptions(store, site),
        quorum: valueOf(store, SLOPPY) ? 'sloppy' : 'strict',
        readRepair: ({ yes: 'blocking', background: true, no: false } as const)[valueOf(store, READ_REPAIR)],
        antiEntropyEvery: interval < FOREVER ? interval : 'never',
        handOffEvery: valueOf(store, SLOPPY) || actionsOn(store, SCALE).length > 0 ? '250ms' : 'never',
        treeDepth: 1,
        timeout,
        maxWait: 4 * timeout,
        ...defined({ serviceTime: valueOf(store, OPERATION_TIME) }),
      }),
    });
  },
};
