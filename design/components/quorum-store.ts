/** The `quorum store` component. */
import { concurrentWrites } from '../checks/concurrent-writes.ts';
import { givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { actionsOn, largestScale, NEW_SCALE, SCALE, type ActionHandler } from '../framework/actions.ts';
import { IN_LEDGER, linearizabilityCheck, ownWrites } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { convergenceOf } from '../framework/replica-checks.ts';
import {
  ANTI_ENTROPY,
  BOOTSTRAP,
  CASSANDRA,
  CONFLICTS,
  HANDOFF_INTERVAL,
  HINTS,
  HINT_WINDOW,
  MAX_NODES,
  NODES,
  OPERATION_TIME,
  READ_QUORUM,
  READ_REPAIR,
  READ_TIMEOUT,
  REPAIR_AFTER_CRASH,
  REPLICATION_FACTOR,
  SLOPPY,
  SPECULATIVE_RETRY,
  STREAMING_RATE,
  SYNC,
  SYNC_PERIOD,
  TIMEOUT,
  VIRTUAL_NODES,
  WRITE_QUORUM,
  WRITE_TIMEOUT,
} from '../framework/ring-fields.ts';
import {
  handsOff,
  isCassandraLevel,
  isScaled,
  isSloppy,
  MEMBERS,
  membersOf,
  QUORUMS,
  replicasOf,
  ringNode,
  ringOptions,
  sizeOf,
  usesCassandraModel,
} from '../framework/ring-options.ts';
import { refsOf } from '../framework/site.ts';
import { CORES } from '../framework/standard-fields.ts';
import { noEffectIf, pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { quorumValues } from '../observation/replica-readers.ts';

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
    // An order lists every membership so far, so a node that has missed an earlier order still reaches the same ring.
    const memberships = all
      .slice(0, all.indexOf(action) + 1)
      .map((one) => nodes.slice(0, valueOf(one, NEW_SCALE)).map(({ id }) => id));
    const orders = nodes.map((target) => ({ target, message: 'resize', payload: { memberships } }));
    return from === to ? [] : [{ label: `scale ${store.name} to ${to}`, orders }];
  },
};

function validate(store: Component, design: Validation): readonly Inconsistency[] {
  if ([NODES, REPLICATION_FACTOR].some((one) => design.isUnparsed(store, one))) return [];
  const replicas = replicasOf(store);
  return [
    ...problemIf(
      replicas > membersOf(store),
      pathTo(store, REPLICATION_FACTOR),
      `${replicas} replicas need as many nodes, and there are ${membersOf(store)}; raise \`instances\``,
    ),
    ...QUORUMS.flatMap((one) =>
      problemIf(
        sizeOf(store, one) > replicas,
        pathTo(store, one),
        `a key has only ${replicas} replicas; lower it, or raise \`replication factor\``,
      ),
    ),
    ...QUORUMS.flatMap((one) =>
      problemIf(
        isCassandraLevel(store, one) && !usesCassandraModel(store),
        pathTo(store, one),
        `\`${valueOf(store, one)}\` cannot be combined with a sloppy quorum or version vectors; use \`quorum\` or a number`,
      ),
    ),
    ...warningsOf(store, design),
  ];
}

function warningsOf(store: Component, design: Validation): readonly Inconsistency[] {
  const hasSpare =
    Math.max(valueOf(store, NODES), largestScale(store), ...design.valuesOf(store, NODES)) !== replicasOf(store);
  const mayBe = <T>(one: Field<T>, value: T): boolean =>
    [valueOf(store, one), ...design.valuesOf(store, one)].includes(value);
  const ignoredUnless = (isUsed: boolean, fields: readonly Field[], reason: string): readonly Inconsistency[] =>
    fields.flatMap((one) => noEffectIf(!isUsed && isSet(store, one), pathTo(store, one), reason));
  const aboutHints = (applies: boolean, message: string): readonly Inconsistency[] =>
    hasSpare && applies ? [{ path: pathTo(store, HINTS), message, isWarning: true }] : [];
  const noSpare = 'every node holds every key; raise `instances` above the `replication factor`';
  const noHints = 'coordinators keep no hints; set `hinted handoff: yes`';
  return [
    ...ignoredUnless(hasSpare || !valueOf(store, SLOPPY), [SLOPPY], noSpare),
    ...ignoredUnless(hasSpare, [VIRTUAL_NODES], noSpare),
    ...ignoredUnless(mayBe(HINTS, true), [HINT_WINDOW], noHints),
    ...ignoredUnless(handsOff(store) || mayBe(HINTS, true) || mayBe(SLOPPY, true), [HANDOFF_INTERVAL], noHints),
    ...ignoredUnless(
      mayBe(SYNC, 'periodic'),
      [SYNC_PERIOD, REPAIR_AFTER_CRASH],
      'every write is synced; set `commit log sync: periodic`',
    ),
    ...ignoredUnless(isScaled(store), [BOOTSTRAP, STREAMING_RATE], 'the ring does not change; add a `scale` action'),
    ...aboutHints(
      isSloppy(store) && givenValue(store, HINTS) === false,
      'applies only to coordinators, and the nodes that stand in for a replica still keep hints; set `sloppy quorum: no`',
    ),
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
    HINTS,
    HINT_WINDOW,
    HANDOFF_INTERVAL,
    READ_REPAIR,
    SPECULATIVE_RETRY,
    ANTI_ENTROPY,
    CONFLICTS,
    SYNC,
    SYNC_PERIOD,
    REPAIR_AFTER_CRASH,
    VIRTUAL_NODES,
    BOOTSTRAP,
    STREAMING_RATE,
    OPERATION_TIME,
    CORES,
    TIMEOUT,
    READ_TIMEOUT,
    WRITE_TIMEOUT,
  ],
  presets: [CASSANDRA],
  storesValues: true,
  isLeaderless: true,
  failoverTimers: (store) =>
    isSet(store, TIMEOUT)
      ? []
      : [
          [READ_TIMEOUT, '1s'],
          [WRITE_TIMEOUT, '1s'],
        ],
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
    'concurrent writes': {
      traffic: ownWrites,
      build: (subject) =>
        subject
          .use({ concurrentWrites })
          .concurrentWrites({ name: subject.name, store: ringOptions(subject.component, subject) }),
    },
    convergence: {
      traffic: ownWrites,
      build: (subject) => convergenceOf(subject, ringOptions(subject.component, subject)),
    },
  },
  isUniform: () => true,
  build: ringNode,
};
