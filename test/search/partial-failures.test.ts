/** Under a crash loop or a bad version that never ends, the other nodes must make progress if they can notice it. */
import { describe, expect, test } from '@jest/globals';
import {
  badVersion,
  brownOut,
  crash,
  crashLoop,
  defineScenario,
  diskFull,
  eventually,
  eventuallyAlways,
  holds,
  loss,
  profileNamed,
  run,
} from '../../sim/index.ts';
import { SearchSpace } from '../../sim/search/index.ts';
import { scenarioFrom } from '../support/run-design.ts';

const FOR_EVER = { at: '4s', stays: true };

/** Returns the outcome of a scenario's last check in a plain run and in a search. */
function outcomes(scenario, faults, seed = '1') {
  const { scenario: reviewed } = new SearchSpace(scenario, { seed: '1', profile: profileNamed('crashes') });
  return [scenario, reviewed].map((one) => {
    const { reason, status } = run(one, { seed, faults }).verdicts.at(-1);
    return reason ?? status;
  });
}

const EXCUSED = ['violated', 'fault-never-heals'];
const FOUND = ['violated', 'violated'];

const cluster = (actorOf, check) =>
  defineScenario({
    name: 'cluster',
    question: 'Does the majority carry on?',
    duration: '20s',
    build({ world }) {
      const all = world.refs('n', 3);
      for (const ref of all) world.node(ref, { actor: actorOf(all.filter((one) => one !== ref)) });
      return { all };
    },
    checks: ({ all }) => [check((view) => all.flatMap((ref) => view.state(ref) ?? []))],
    expect: holds(),
  });

describe('a crash loop', () => {
  const LOOPS = [
    ['crash-loop', crashLoop({ node: 'n3', every: '1s', down: '300ms', ...FOR_EVER })],
    ['bad-version', badVersion({ nodes: ['n3'], diesAfter: '700ms', down: '300ms', ...FOR_EVER })],
  ];

  /** Each boot has a new id, which the others forget after two seconds of silence. */
  const member = (forgets) => (peers) => ({
    role: 'member',
    init: () => ({ id: '', heard: {} }),
    start(state, ctx) {
      state.id = `${ctx.self.id}-${ctx.random.int(1e6)}`;
      setInterval(() => {
        for (const [id, at] of Object.entries(state.heard))
          if (forgets && Date.now() - at > 2_000) delete state.heard[id];
        for (const peer of peers) ctx.send(peer, 'alive', state.id);
      }, 200);
    },
    on: { alive: (state, id) => void (state.heard[id] = Date.now()) },
  });
  const listsOnlyLive = (states) =>
    eventuallyAlways(
      'only live members are listed',
      (view) =>
        states(view).every(({ heard }) => Object.keys(heard).every((id) => states(view).some((one) => one.id === id))),
      { within: '5s' },
    );

  test.each(LOOPS)('of the kind %s starts no deadline for a check about the crashing node', (_, fault) => {
    expect(outcomes(cluster(member(true), listsOnlyLive), [fault])).toEqual(EXCUSED);
  });

  test.each(LOOPS)('of the kind %s does not excuse members that never forget', (_, fault) => {
    expect(outcomes(cluster(member(false), listsOnlyLive), [fault])).toEqual(FOUND);
  });

  /** Each node announces its result after six seconds, which a crashing one never reaches. */
  const announcer = (peers) => ({
    role: 'announcer',
    init: () => ({ ticks: 0, results: {} }),
    start(state, ctx) {
      setInterval(() => {
        if (++state.ticks >= 30) for (const to of [...peers, ctx.self]) ctx.send(to, 'result', {});
      }, 200);
    },
    on: { result: (state, _, ctx) => void (state.results[ctx.sender.id] = true) },
  });
  const allHaveResults = (states) =>
    eventually(
      'all have three results',
      (view) => states(view).every(({ results }) => Object.keys(results).length === 3),
      {
        within: '10s',
      },
    );

  test.each(LOOPS)('of the kind %s may keep the updates of the crashing node from the others', (_, fault) => {
    expect(outcomes(cluster(announcer, allHaveResults), [fault])).toEqual(EXCUSED);
  });

  /** The node with the highest name leads, after a second of warm-up. It takes the lead back at every boot. */
  const bully = (peers) => ({
    role: 'bully',
    init: () => ({ outrankedAt: 0, works: false }),
    start(state, ctx) {
      state.outrankedAt = Date.now();
      setInterval(() => {
        state.works = Date.now() - state.outrankedAt > 1_000;
        for (const peer of peers) if (peer.id < ctx.self.id) ctx.send(peer, 'beat', {});
      }, 100);
    },
    on: { beat: (state) => void (state.outrankedAt = Date.now()) },
  });
  const hasLeader = (states) =>
    eventuallyAlways('a leader works', (view) => states(view).some(({ works }) => works), { within: '5s' });

  test.each(LOOPS)('of the kind %s must not keep a peer from taking the role of the crashing node', (_, fault) => {
    expect(outcomes(cluster(bully, hasLeader), [fault])).toEqual(FOUND);
  });

  /** A round takes 1.5 s. With the bug, it begins again whenever a peer boots. */
  const worker = (restartsRound) => (peers) => ({
    role: 'worker',
    init: () => ({ ticks: 0, rounds: 0 }),
    start(state, ctx) {
      for (const peer of peers) ctx.send(peer, 'booted', {});
      setInterval(() => {
        if (++state.ticks % 15 === 0) state.rounds++;
      }, 100);
    },
    on: { booted: (state) => void (restartsRound && (state.ticks = 0)) },
  });
  const finishes = (states) =>
    eventually('a majority finishes', (view) => states(view).filter(({ rounds }) => rounds >= 6).length >= 2, {
      within: '10s',
    });

  const staysFinished = (states) =>
    eventuallyAlways('all have finished', (view) => states(view).filter(({ rounds }) => rounds >= 6).length === 3, {
      within: '10s',
    });

  test.each(LOOPS)('of the kind %s must not stall the majority', (_, fault) => {
    expect(outcomes(cluster(worker(true), finishes), [fault])).toEqual(FOUND);
    expect(outcomes(cluster(worker(false), finishes), [fault])).toEqual(['held', 'held']);
    expect(outcomes(cluster(worker(true), staysFinished), [fault])).toEqual(FOUND);
    expect(outcomes(cluster(worker(false), staysFinished), [fault])).toEqual(EXCUSED);
  });
});

describe('a node that stays up and fails its requests', () => {
  const design = (components) =>
    scenarioFrom(`
question: Does the service recover?
duration: 20s
components:
  users: { type: clients, rate: 20/s, reads: 50%, calls: { front: { timeout: 1s } } }
  ${components.join('\n  ')}
checks: { recovery: within 8s }`);
  const replicated = (failover) =>
    design([
      'front: { type: server, instances: 2, calls: { db: { timeout: 300ms, retries: 2 } } }',
      `db: { type: sql database, replicas: "2, semi-sync", failover: ${failover}, failover policy: majority }`,
    ]);
  const errorsOn = (node) => badVersion({ nodes: [node], errors: 1, ...FOR_EVER });

  test.each([
    ['a bad version', errorsOn('db.1')],
    ['a brown-out', brownOut({ node: 'db.1', probability: 1, ...FOR_EVER })],
    ['a full disk', diskFull({ node: 'db.1', ...FOR_EVER })],
  ])('is not noticed by the replicas of a primary, under %s', (_, fault) => {
    expect(outcomes(replicated('1s'), [fault])).toEqual(EXCUSED);
  });

  test('is not noticed by the followers of a Raft leader', () => {
    const scenario = design([
      'front: { type: server, instances: 2, calls: { store: { timeout: 400ms, retries: 2 } } }',
      'store: { type: etcd, instances: 3 }',
    ]);
    const results = ['store.1', 'store.2', 'store.3'].map((node) => outcomes(scenario, [errorsOn(node)]));
    expect(results).toContainEqual(EXCUSED);
    expect(results).not.toContainEqual(FOUND);
  });

  const lossFrom = (node, to, probability) => loss({ from: [node], to, probability, ...FOR_EVER });

  test('is noticed only by chance if a primary loses half of its messages', () => {
    const fault = lossFrom('db.1', ['front.1', 'front.2', 'db.2', 'db.3'], 0.5);
    const results = ['1', '3'].map((seed) => outcomes(replicated('2s'), [fault], seed));
    expect(results).toEqual([EXCUSED, EXCUSED]);
  });

  test('is a finding if a load balancer keeps using a backend that loses its messages', () => {
    const scenario = design([
      'front: { type: load balancer, retries: 0, calls: web }',
      'web: { type: server, instances: 3 }',
    ]);
    expect(outcomes(scenario, [lossFrom('web.1', ['front'], 0.9)])).toEqual(FOUND);
  });

  test('is a finding if the replicas would not take over from a dead primary either', () => {
    expect(outcomes(replicated('5m'), [errorsOn('db.1')])).toEqual(FOUND);
  });

  test('is a finding if a load balancer sees the errors and could avoid it', () => {
    const scenario = design([
      'front: { type: load balancer, health check: every 1s, retries: 0, calls: web }',
      'web: { type: server, instances: 3 }',
    ]);
    expect(outcomes(scenario, [errorsOn('web.1')])).toEqual(FOUND);
  });
});

test('state that a permanent fault makes unreadable does not leave a search undecided', () => {
  const scenario = scenarioFrom(`
question: Are writes kept?
duration: 10s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: db }
  db: { type: sql database, replicas: "2, semi-sync", failover: never }
checks: { writes: never lost }`);
  expect(outcomes(scenario, [crash({ node: 'db.1', ...FOR_EVER })])).toEqual(['state-unreadable', 'fault-never-heals']);
});
