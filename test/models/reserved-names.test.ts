/** Property names of Object.prototype are ordinary keys, client names, roles and parameters. */
import { describe, expect, test } from '@jest/globals';
import {
  choice,
  crash,
  defineActor,
  defineScenario,
  explore,
  exponential,
  holds,
  linearizable,
  ms,
  parseRepro,
  profileNamed,
  register,
  replay,
  reproOf,
  run,
  s,
  violates,
  type NodeRef,
  type Scenario,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  kvClient,
  multiPaxos,
  multiPaxosStore,
  primaryReplica,
  primaryStore,
  quorumStore,
  raft,
  raftStore,
  registerReplica,
  type KvStore,
} from '../../models/index.ts';

const RESERVED = ['constructor', '__proto__', 'toString', 'hasOwnProperty'] as const;

/** Each entry places three nodes and returns the store that they form. */
const stores: Readonly<Record<string, (world: WorldBuilder, names: readonly string[]) => KvStore>> = {
  primary: (world, names) => {
    const nodes = names.map((name) => world.ref(name)) as NodeRef<never>[];
    const actor = primaryReplica({ nodes, failover: 'fenced', replication: 'sync' });
    for (const node of nodes) world.node(node, { actor: actor as never });
    return primaryStore({ nodes });
  },
  quorum: (world, names) => {
    const replicas = names.map((name) => world.ref(name)) as NodeRef<never>[];
    for (const node of replicas) world.node(node, { actor: registerReplica() as never });
    return quorumStore({ replicas, timeout: ms(80), attempts: 2 });
  },
  raft: (world, names) => {
    const nodes = names.map((name) => world.ref(name)) as NodeRef<never>[];
    for (const node of nodes) world.node(node, { actor: raft({ nodes, snapshotEvery: 10, keepEntries: 2 }) as never });
    return raftStore({ nodes });
  },
  paxos: (world, names) => {
    const nodes = names.map((name) => world.ref(name)) as NodeRef<never>[];
    const actor = multiPaxos({ nodes, snapshotEvery: 10, keepSlots: 2 });
    for (const node of nodes) world.node(node, { actor: actor as never });
    return multiPaxosStore({ nodes });
  },
};

const keeping = (kind: string, key: string, nodes = ['n1', 'n2', 'n3'], clients = ['ann', 'bob']): Scenario =>
  defineScenario({
    name: 'keeping',
    question: 'Is it a name like any other?',
    duration: s(8),
    recovery: false,
    build({ world }) {
      const store = (stores[kind] as (typeof stores)[string])(world, nodes);
      const think = exponential({ mean: ms(50) });
      for (const name of clients)
        world.node(name, { actor: kvClient({ store, keys: [key], think, from: s(1), until: s(6) }) });
      return {};
    },
    faults: () => [crash({ node: nodes[1] as string, at: s(3), for: s(1) })],
    checks: () => [linearizable(register())],
    expect: holds(),
  });

const okIn = (scenario: Scenario, record = false) => {
  const { status, operations } = run(scenario, { seed: 'x', record });
  return { status, ok: operations.filter(({ outcome }) => outcome === 'ok').length };
};

describe.each(Object.keys(stores))('in a store by %s', (kind) => {
  test('keys @slow', () => {
    const usual = okIn(keeping(kind, 'x'));
    expect(usual.status).toBe('held');
    for (const key of RESERVED) expect({ key, ...okIn(keeping(kind, key)) }).toEqual({ key, ...usual });
    expect(okIn(keeping(kind, '__proto__'), true)).toEqual(usual);
  });

  test('nodes and clients', () => {
    const { status, ok } = okIn(keeping(kind, 'x', ['constructor', '__proto__', 'n3'], ['toString', 'valueOf']));
    expect(status).toBe('held');
    expect(ok).toBeGreaterThan(50);
  });
});

test.each(RESERVED)('the parameter %s is replayed, and the role so called is searched', (name) => {
  const actor = defineActor<object, object>({
    role: name,
    init: () => ({}),
    start: (_state, ctx) => ctx.setTimer('t', 1),
    timers: { t: () => undefined },
  });
  const scenario = defineScenario({
    name: 'named',
    question: 'Is the parameter kept?',
    params: Object.fromEntries([[name, choice('fine', ['fine', 'broken'])]]),
    duration: s(5),
    recovery: false,
    build: ({ world, params }) => ({
      node: world.node('n', { actor }),
      mode: (params as Record<string, string>)[name],
    }),
    checks: ({ mode }) => [
      {
        name: 'is fine',
        kind: 'history',
        promise: 'is fine',
        begin: () => ({
          finish: () => ({
            check: 'is fine',
            kind: 'history',
            status: mode === 'fine' ? 'held' : 'violated',
            message: '',
          }),
        }),
      },
    ],
    expect: (params) => ((params as Record<string, string>)[name] === 'fine' ? holds() : violates('is fine')),
  });
  const broken = run(scenario, { seed: 'x', params: Object.fromEntries([[name, 'broken']]) });
  expect(broken.status).toBe('violated');
  expect(replay(scenario, parseRepro(JSON.parse(JSON.stringify(reproOf(broken))))).outcome).toBe('identical');
  const search = explore(scenario, { seed: 'x', profile: profileNamed('crashes'), strategy: 'random', count: 3 });
  for (let step = search.next(); ; step = search.next()) {
    if (step.done !== true) continue;
    expect(step.value.held).toBe(3);
    expect(Object.keys(step.value.reach)).toEqual([name]);
    expect(Object.keys(step.value.coverage.phases)).toEqual([name]);
    return;
  }
});
