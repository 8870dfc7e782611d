/** Shrinking removes single operations from every kind of client. */
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { shrunkFinding } from '../../bench/steps/runs.ts';
import { client, closedLoop, openLoop } from '../../models/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import * as orrery from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';

const {
  always,
  asyncNodes,
  defineActor,
  defineScenario,
  holds,
  inOwnTurn,
  minimise,
  parseRepro,
  replay,
  reproOf,
  run,
} = orrery;

const store = defineActor({
  role: 'store',
  init: () => ({ seen: [] }),
  on: { add: (state, { n }) => void state.seen.push(n) },
});

/** The failure needs the requests 7 and 23, wherever they come from. */
const needingTwo = (addClient) =>
  defineScenario({
    name: 'two-requests',
    question: 'Do both requests arrive?',
    duration: '3s',
    build({ world }) {
      addClient(world, world.node('store', { actor: store }));
    },
    checks: () => [always('not both', (view) => ![7, 23].every((n) => view.state('store')?.seen.includes(n)))],
    expect: holds(),
  });

const libraryClient = (workload) => (world, target) =>
  world.node('c', {
    actor: client({
      target,
      workload,
      operation: (_ctx, n) => ({ message: 'add', payload: { n }, f: 'add', input: n }),
    }),
  });

const ownLoop = (world, target) =>
  world.node('c', {
    actor: defineActor({
      role: 'client',
      init: () => ({}),
      start(_state, ctx) {
        ctx.spawn(function* () {
          for (let n = 0; n < 40; n++) {
            yield* ctx.sleep('20ms');
            const id = ctx.invoked({ f: 'add', key: '', input: n });
            const { ok } = yield* ctx.attempt(ctx.call(target, 'add', { n }));
            ctx.completed(id, ok ? 'ok' : 'info');
          }
        });
      },
    }),
  });

const asyncLoop = (world) =>
  asyncNodes(world, 'client', ['c'], async (node) => {
    for (let n = 0; n < 40; n++) {
      await new Promise((resolve) => setTimeout(resolve, 20));
      await node.operation({ f: 'add', key: '', input: n }, () => node.call('store', 'add', { n })).catch(() => {});
    }
  });

/** Each request has its own timer, and nothing handles the failure of one that shrinking has removed. */
const WITHOUT_CATCH = `export default (node) => {
  const add = (n) => node.operation({ f: 'add', key: '', input: n }, () => node.call('store', 'add', { n }));
  const later = (n) => new Promise((resolve) => setTimeout(resolve, 20 * (n + 1), n)).then(add);
  return Promise.all(Array.from({ length: 40 }, (_, n) => later(n)));
};`;
const main = join(temporaryFolders('operations')({ 'client.js': WITHOUT_CATCH }), 'client.js');
const withoutCatch = (fields) => (world) => asyncNodes(world, 'client', ['c'], { main, ...fields });

describe('a workload shrinks to the operations that its failure needs', () => {
  test.each([
    ['an open loop', libraryClient(openLoop({ rate: 50 }))],
    ['a closed loop', libraryClient(closedLoop({ users: 3, think: '50ms' }))],
    ['an actor’s own loop', ownLoop],
    ['an async node', asyncLoop],
    ['an async node without a catch', withoutCatch({})],
    ['a browser without a catch', withoutCatch({ browser: true })],
  ])('of %s', (_kind, addClient) =>
    inOwnTurn(() => {
      const scenario = needingTwo(addClient);
      expect(run(scenario, { seed: '1' }).operations.length).toBeGreaterThan(30);
      const { result, runs } = minimise(scenario, { seed: '1', params: {}, faults: [] }, { property: 'not both' });
      expect(runs).toBeLessThanOrEqual(25);
      expect(result.operations.map(({ input }) => input)).toEqual([7, 23]);
      const repro = parseRepro(JSON.parse(JSON.stringify(reproOf(result))));
      expect(repro.operations).toBe(2);
      expect(replay(scenario, repro).result.digest).toBe(result.digest);
    }),
  );
});

test.each([
  ['double-charge', 1],
  ['lost-invalidation', 3],
  ['stale-read', 3],
])('the finding of %s keeps at most %i operations @slow', (name, most) => {
  const scenario = bundledScenarios.find((one) => one.name === name);
  const { repro } = shrunkFinding(scenario, '2');
  expect(repro.operations).toBeLessThanOrEqual(most);
  expect(replay(scenario, repro).result.status).toBe('violated');
});

test('an operation stays if its client would believe in it without it', () =>
  inOwnTurn(() => {
    const scenario = defineScenario({
      name: 'believer',
      question: 'Is everything stored that the client has marked?',
      duration: '3s',
      build({ world }) {
        world.node('store', { actor: store });
        asyncNodes(world, 'client', ['c'], async (node) => {
          const state = { saved: [] };
          node.show(() => state);
          for (let n = 0; n < 12; n++) {
            await new Promise((resolve) => setTimeout(resolve, 20));
            await node.operation({ f: 'add', input: n }, () => node.call('store', 'add', { n })).catch(() => {});
            state.saved.push(n);
          }
        });
      },
      checks: () => [always('few are saved', (view) => !(view.state('c')?.saved.length > 9))],
      expect: holds(),
    });
    const { result } = minimise(scenario, { seed: '1', params: {}, faults: [] }, { property: 'few are saved' });
    expect(result.operations.map(({ input }) => input).slice(0, 10)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  }));
