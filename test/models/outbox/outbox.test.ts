import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { constant, crash, defineActor, defineScenario, exponential, holds, ms, run, s } from '../../../sim/index.ts';
import {
  outboxService,
  requestMix,
  client,
  inboxWorker,
  isolationState,
  openLoop,
  outboxRelay,
  postgres,
  transactionalStore,
  TransactionTable,
  twoPhaseLocking,
  workQueue,
} from '../../../models/index.ts';
import { oneIn } from '../../support/one-in.ts';

/** A check that captures the states of the nodes at the end of the run. */
const statesAtEnd = () => {
  const states = {};
  const check = {
    name: 'states at the end',
    kind: 'history',
    promise: 'none',
    begin: (view) => ({
      finish() {
        for (const { id, state } of view.nodes) states[id] = structuredClone(state);
        return { check: 'states at the end', kind: 'history', status: 'held', message: '' };
      },
    }),
  };
  return { states, check };
};

const rowsOf = (states, store, begins) =>
  [...states[store].table.rows]
    .filter(([key, versions]) => key.startsWith(begins) && versions.at(-1).value !== null)
    .map(([key, versions]) => [key.slice(begins.length), versions.at(-1).value]);

/** A consumer that records each event that it receives from the queue. */
const reader = (queue) =>
  defineActor({
    role: 'reader',
    init: () => ({ seen: [] }),
    start(_state, ctx) {
      ctx.spawn(
        (function* () {
          for (;;) {
            const request = { consumer: ctx.self.id, wait: ms(500) };
            const message = yield* ctx.call(queue, 'receive', request, { timeout: s(1) });
            if (message === undefined) continue;
            ctx.update((state) => state.seen.push([message.body.aggregateid, message.id]));
            yield* ctx.call(queue, 'acknowledge', message, { timeout: s(1) });
          }
        })(),
      );
    },
  });

function orders(reads, faults, relays = ['relay']) {
  const { states, check } = statesAtEnd();
  run(
    defineScenario({
      name: 'orders',
      question: 'Does each event arrive, in the order of its thing?',
      duration: s(8),
      recovery: false,
      build({ world }) {
        const store = world.node('store', { actor: transactionalStore({ changeFeed: reads === 'log' }) });
        const queue = world.node('queue', { actor: workQueue({ maxAttempts: Infinity }) });
        const shop = world.node('shop', { actor: outboxService({ store }) });
        for (const relay of relays) world.node(relay, { actor: outboxRelay({ store, queue, reads, batch: 5 }) });
        world.node('reader', { actor: reader(queue) });
        const workload = openLoop({ rate: 50, until: s(3) });
        world.node('ann', { actor: client({ ...requestMix({ sideEffects: true, keys: 3 }), target: shop, workload }) });
        return {};
      },
      faults: () => faults,
      checks: () => [check],
      expect: holds(),
    }),
    { seed: '1' },
  );
  return states;
}

test.each(['table', 'log'])(
  'a relay that reads the %s publishes every event, in order for each aggregate @slow',
  async (reads) => {
    const crashes = fc.array(
      fc.record({ node: fc.constantFrom('relay', 'shop', 'store'), at: fc.integer({ min: 500, max: 3500 }) }),
      {
        maxLength: 4,
      },
    );
    await fc.assert(
      fc.property(crashes, (drawn) => {
        const states = orders(
          reads,
          drawn.map(({ node, at }) => crash({ node, at: ms(at), for: ms(100) })),
        );
        const committed = rowsOf(states, 'store', 'order/');
        const { seen } = states.reader;
        expect(committed.length).toBeGreaterThan(50);
        for (const key of ['k1', 'k2', 'k3']) {
          const sent = seen.filter(([thing]) => thing === key).map(([, id]) => id);
          expect([...new Set(sent)]).toEqual(committed.filter(([, thing]) => thing === key).map(([id]) => id));
        }
        expect(rowsOf(states, 'store', 'outbox/')).toEqual([]);
      }),
      { seed: 7, numRuns: 8 },
    );
  },
);

test.each(['table', 'log'])(
  'two concurrent relays that read the %s lose no event and keep the order of each aggregate',
  (reads) => {
    const states = orders(reads, [crash({ node: 'relay', at: s(1), for: ms(300) })], ['relay', 'second']);
    const committed = rowsOf(states, 'store', 'order/');
    for (const key of ['k1', 'k2', 'k3']) {
      const sent = states.reader.seen.filter(([thing]) => thing === key).map(([, id]) => id);
      expect(sent.length).toBeGreaterThan(10);
      expect([...new Set(sent)]).toEqual(committed.filter(([, thing]) => thing === key).map(([id]) => id));
    }
  },
);

test('a service returns what was written, and a retried write has no further effect', () => {
  const { operations } = run(
    defineScenario({
      name: 'notes',
      question: 'Is what was written there?',
      duration: s(5),
      recovery: false,
      build({ world }) {
        const store = world.node('store', { actor: transactionalStore() });
        const target = world.node('notes', { actor: outboxService({ store }) });
        const asked = ['read', 'write a', 'write b', 'write a', 'read'].map((text) => text.split(' '));
        const operation = (_ctx, n) => {
          const [op, value] = asked[n];
          return { message: 'ask', payload: { op, key: 'k', value, operation: value }, f: op };
        };
        const workload = openLoop({ gap: '100ms', operations: asked.length });
        world.node('ann', { actor: client({ ...requestMix(), operation, target, workload }) });
        return {};
      },
      checks: () => [],
      expect: holds(),
    }),
    { seed: '1' },
  );
  expect(operations.filter(({ f }) => f === 'read').map(({ output }) => output)).toEqual([null, 'b']);
});

test('an overloaded service rejects new requests and completes the others', () => {
  const { operations } = run(
    defineScenario({
      name: 'crowd',
      question: 'What becomes of ten orders at once?',
      duration: s(2),
      recovery: false,
      build({ world }) {
        const store = world.node('store', { actor: transactionalStore() });
        const target = world.node('shop', { actor: outboxService({ store, serviceTime: '20ms', maxInFlight: 3 }) });
        const workload = openLoop({ gap: '100us', operations: 10 });
        world.node('ann', { actor: client({ ...requestMix({ sideEffects: true }), target, workload }) });
        return {};
      },
      checks: () => [],
      expect: holds(),
    }),
    { seed: '1' },
  );
  const ends = operations.map(({ outcome }) => outcome);
  expect(ends.sort()).toEqual([...Array(7).fill('fail'), ...Array(3).fill('ok')]);
});

/** A queue that delivers each event twice as separate messages, the second time after a delay. */
const repeating = (count, delay) =>
  defineActor({
    role: 'queue',
    init: (ctx) => {
      const later = exponential({ mean: delay });
      const due = Array.from({ length: count }, (_, i) => {
        const at = i * ms(10);
        return [at, at + Math.round(-Math.log(1 - ctx.random.next()) * later.mean)].map((when) => ({
          when,
          id: `e${i}`,
        }));
      });
      return { due: due.flat().sort((a, b) => a.when - b.when), next: 0 };
    },
    on: {
      receive(state, _request, ctx) {
        const first = state.due[state.next];
        if (first === undefined || first.when > ctx.clock.monotonic) return undefined;
        const receipt = ++state.next;
        return { id: `m${receipt}`, receipt, attempt: 1, body: { id: first.id } };
      },
      acknowledge: () => undefined,
    },
  });

describe('[C3a] an inbox whose ids expire', () => {
  // This is SQS's 5-minute deduplication window W, a hundred times as fast. A duplicate with an exponential delay of
  // mean m takes effect again with probability e^(-W/m).
  oneIn(2, [
    [ms(1_200), 0.0821],
    [ms(3_000), 0.3679],
  ])('lets through duplicates that arrive after the window, mean delay %d µs @slow', (mean, share) => {
    const count = 1_500;
    const { states, check } = statesAtEnd();
    run(
      defineScenario({
        name: 'repeats',
        question: 'How many repeats count again?',
        duration: s(32),
        recovery: false,
        build({ world }) {
          world.links({ latency: constant(20) });
          const queue = world.node('queue', { actor: repeating(count, mean) });
          const store = world.node('store', { actor: transactionalStore(), disk: { fsync: constant(10) } });
          world.node('billing', { actor: inboxWorker({ queue, store, keepFor: s(3), serviceTime: constant(10) }) });
          return {};
        },
        checks: () => [check],
        expect: holds(),
      }),
      { seed: '1' },
    );
    const bills = rowsOf(states, 'store', 'bill/');
    expect(bills).toHaveLength(count);
    const again = bills.filter(([, times]) => times === 2).length / count;
    // Four standard errors.
    expect(Math.abs(again - share)).toBeLessThan(4 * Math.sqrt((share * (1 - share)) / count));
  });
});

test.each([
  [299, 1],
  [301, 2],
])('[C3a] with a window of 5 minutes, an event repeated after %d s has %d effects', (after, effects) => {
  const { states, check } = statesAtEnd();
  const scenario = defineScenario({
    name: 'window',
    question: 'Does a repeat count again?',
    duration: '11m',
    recovery: false,
    build({ world }) {
      const queue = world.node('queue', { actor: workQueue() });
      const store = world.node('store', { actor: transactionalStore() });
      world.node('billing', { actor: inboxWorker({ queue, store, keepFor: '5m', wait: '20s' }) });
      const operation = (_ctx, n) => ({
        message: 'publish',
        payload: { id: `m${n}`, body: { id: 'e' } },
        f: 'publish',
      });
      world.node('shop', {
        actor: client({ target: queue, operation, workload: openLoop({ gap: s(after), operations: 2 }) }),
      });
      return {};
    },
    checks: () => [check],
    expect: holds(),
  });
  run(scenario, { seed: '1' });
  expect(rowsOf(states, 'store', 'bill/')).toEqual([['e', effects]]);
});

describe('key prefix predicates', () => {
  const played = (rules) => {
    const table = new TransactionTable(rules);
    const state = isolationState([
      ['a/1', 1],
      ['b/1', 1],
    ]);
    const first = table.begin(state);
    const second = table.begin(state);
    const { outcome } = table.execute(state, first, { op: 'read', where: { startsWith: 'a/' } });
    const inserted = table.execute(state, second, { op: 'insert', key: 'a/2', value: 2 });
    const elsewhere = table.execute(state, table.begin(state), { op: 'insert', key: 'b/2', value: 2 });
    return [outcome, inserted.outcome.kind, elsewhere.outcome.kind];
  };

  test('find the matching rows', () => expect(played(postgres())[0]).toEqual({ kind: 'done', rows: [['a/1', 1]] }));

  test('block matching inserts only under predicate locking', () => {
    expect(played(twoPhaseLocking()).slice(1)).toEqual(['waits', 'done']);
    expect(played(postgres()).slice(1)).toEqual(['done', 'done']);
  });
});
