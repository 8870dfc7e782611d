/** The steps of a failure come from its causes, for actors without any annotation. */
import { describe, expect, test } from '@jest/globals';
import { stepsOf } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { always, crash, defineActor, defineScenario, duplicate, holds, partition, run } from '../../sim/index.ts';

const stepsFor = (scenario, record: object | true = true) => {
  const result = run(scenario, { seed: scenario.seed, record });
  expect(result.status).toBe('violated');
  return { result, steps: stepsOf(result) };
};

const bundled = (name: string) => stepsFor(bundledScenarios.find((one) => one.name === name));

/** Expects steps that match the patterns, in this order. */
function expectInOrder(steps, patterns: RegExp[]): void {
  let rest = steps.map(({ text, changes = [] }) => [text, ...changes].join('; '));
  for (const pattern of patterns) {
    expect(rest).toContainEqual(expect.stringMatching(pattern));
    rest = rest.slice(rest.findIndex((text) => pattern.test(text)) + 1);
  }
}

const scenarioOf = (spec) =>
  defineScenario({ name: 'sample', question: 'Why?', duration: '3s', expect: holds(), ...spec });

/** A standby takes over when it misses the heartbeats of the other node. */
const failover = scenarioOf({
  build({ world }) {
    const [first, second] = world.refs('n', 2);
    for (const [node, other] of [
      [first, second],
      [second, first],
    ]) {
      const actor = defineActor({
        role: 'server',
        init: () => ({ serves: node === first, beats: 0 }),
        start: (state, ctx) => ctx.setTimer(state.serves ? 'beat' : 'silence', '100ms'),
        on: { alive: (_state, _message, ctx) => ctx.setTimer('silence', '250ms') },
        timers: {
          beat(state, ctx) {
            state.beats++;
            ctx.send(other, 'alive', state.beats);
            ctx.setTimer('beat', '100ms');
          },
          silence: (state) => void (state.serves = state.beats === 0),
        },
      });
      world.node(node, {
        actor: node === first ? actor : { ...actor, start: (_state, ctx) => ctx.setTimer('silence', '250ms') },
      });
    }
  },
  faults: () => [partition({ at: '1s', for: '1s', groups: [['n1'], ['n2']] })],
  checks: () => [always('one server', (view) => view.nodes.filter(({ state }) => state.serves).length <= 1)],
});

describe('an invariant of plain actors', () => {
  test('has the lost message, the timer with its change, and the values that the check read', () => {
    const { steps } = stepsFor(failover);
    expectInOrder(steps, [
      /partition/,
      /`alive`.*lost/,
      /n2's timer `silence`.*serves: false → true/,
      /n2\.serves = true/,
    ]);
  });

  test('is violated by the event that changed the state', () => {
    const { steps, result } = stepsFor(failover);
    const { row } = steps.at(-1);
    expect(result.trace.patches[row]).toEqual([{ op: 'replace', path: ['serves'], value: true }]);
    expect(steps.find((step) => step.row === row)).toMatchObject({ kind: 'event', isCause: true });
  });

  test('folds repeated events into one step', () => {
    const lost = stepsFor({
      ...failover,
      faults: () => [partition({ at: '2s', for: '1s', groups: [['n1'], ['n2']] })],
    }).steps.filter(({ text }) => text.includes('lost'));
    expect(lost).toHaveLength(1);
  });

  test('has the same steps in a light recording', () => {
    expect(stepsFor(failover, { isLight: true }).steps).toEqual(stepsFor(failover).steps);
  });
});

/** A sender numbers its orders. `store` decides what the other node does with one. */
const orders = (store, faults, check) =>
  scenarioOf({
    build({ world }) {
      const book = world.node('book', {
        actor: defineActor({ role: 'book', init: () => ({ ids: [], taken: 0 }), on: { place: store } }),
      });
      const sender = defineActor({
        role: 'sender',
        init: () => ({ next: 100 }),
        start: (_state, ctx) => ctx.setTimer('tick', '30ms'),
        timers: {
          tick(state, ctx) {
            ctx.send(book, 'place', { id: state.next++ });
            ctx.setTimer('tick', '30ms');
          },
        },
      });
      world.node('shop', { actor: sender });
    },
    faults: () => faults,
    checks: () => [always('orders', (view) => check(view.state('book')))],
  });

describe('a number in the sentence of a check', () => {
  const keep = (state, { id }) => void state.ids.push(id);

  test('leads to both deliveries of a duplicated message', () => {
    const once = ({ ids }) => new Set(ids).size === ids.length || `order ${ids.at(-1)} is stored twice`;
    const { steps, result } = stepsFor(orders(keep, [duplicate({ at: '1s', for: '40ms', probability: 1 })], once));
    const id = /\d+/.exec(result.verdicts[0].message)[0];
    expectInOrder(steps, [new RegExp(`book receives .*${id}\\} from`), new RegExp(`${id}\\} again \\(a duplicate\\)`)]);
  });

  test('leads to the write that a restart lost', () => {
    const kept = (state) =>
      state === undefined || state.ids.length === 0 || state.ids[0] === 100 || 'order 100 is gone';
    const { steps } = stepsFor(orders(keep, [crash({ node: 'book', at: '1s', for: '100ms' })], kept));
    expectInOrder(steps, [/ids: \[\] → \[100\]/, /crash book/, /book restarts; ids loses 100/]);
  });
});

describe('both sides of a conflict @slow', () => {
  test('are two deliveries around a visibility timeout', () => {
    const { steps, result } = bundled('visibility-timeout');
    expectInOrder(steps, [/broker delivers p1\.1 to w3/, /p1\.1.*attempt 2/, /^store .*p1\.1/, /^store .*p1\.1/]);
    expect(result.trace.at[steps.at(-1).row - 1]).toBe(266_928);
    expect(steps.filter(({ kind }) => kind === 'fault')).toEqual([]);
  });

  test('are two writes with their timestamps', () => {
    expectInOrder(bundled('skewed-clock-update').steps, [
      /clock of n1/,
      /c1\.17, at: 3\.9437s/,
      /c1\.18, at: 3\.7229s.*does not change/,
    ]);
  });

  test('are two quorums that do not meet', () => {
    expectInOrder(bundled('stale-read').steps, [
      /c1\.54 is acknowledged.*from n1 but none from n2, n3/,
      /gets c1\.53.*from n2 but none from n1, n3/,
    ]);
  });

  test('are a write and the late fill of a cache', () => {
    expectInOrder(bundled('cache-race').steps, [
      /acknowledges write k18 = c3-58/,
      /^cache caches k18 = c3-36/,
      /gets c3-36/,
    ]);
  });

  test('are two windows of a rate limiter', () => {
    expectInOrder(bundled('rate-limit-fixed-window').steps, [/ 0 of 100/, /99 of 100/]);
  });
});

describe('overload shows the order in which things gave way @slow', () => {
  test('a queue, timeouts and retries', () => {
    const { steps } = bundled('retry-storm');
    expectInOrder(steps, [/slow database/, /database's CPU queue exceeds/, /times out/, /last fault ends/]);
    expectInOrder(steps, [/Calls from .* from 1\.0 to 4\.\d for each client request/]);
  });

  test('one tier after another', () => {
    expectInOrder(bundled('cascading-failure').steps, [/slow ratings/, /^ratings/, /^reviews/, /^shop/, /times out/]);
  });
});

test('the steps of a request leave out other requests that the same fault hit', () => {
  const { result, steps } = bundled('double-charge');
  const [id] = result.verdicts.find(({ status }) => status === 'violated').witness.operations;
  const events = steps.filter(({ kind }) => kind === 'event');
  expect(events.length).toBeGreaterThanOrEqual(3);
  expect(new Set(events.flatMap(({ text }) => text.match(/c\d\/\d+/g) ?? []))).toEqual(
    new Set([result.operations[id].key]),
  );
});
