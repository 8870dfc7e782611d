import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { acceptingKeys } from '../../harness/load/accepting.ts';
import {
  ConfigError,
  copyOf,
  duplicate,
  finalState,
  immediateRetry,
  isolate,
  reject,
  run,
  type Context,
  type Fault,
  type Flow,
  type RunResult,
  type Scenario,
} from '../../sim/index.ts';
import { evaluatedPilotRun } from '../../sim/run/pilot-verdicts.ts';
import { ticking, type Data, type State, type Tick } from './ticking.ts';
import { gapsOf } from '../support/gaps.ts';

const LINES = readFileSync(new URL(import.meta.url), 'utf8').split('\n');
/** Returns each warning's code, and the text of its source line. */
const warnings = ({ actorWarnings = [] }: RunResult) =>
  actorWarnings.map(({ code, source }) => [code, LINES[Number(source?.replace('actor-mistakes.test.ts:', '')) - 1]]);
const lineOf = (message: string) => LINES[Number(/^actor-mistakes\.test\.ts:(\d+)/.exec(message)?.[1]) - 1];

function errorOf(scenario: Scenario) {
  try {
    run(scenario);
  } catch (error) {
    if (error instanceof ConfigError) return error;
  }
  throw new Error('the run has no mistake');
}

/** Returns the fast run, after comparing it with recorded ones. */
function runAll(scenario: Scenario, faults: Fault[] = []) {
  const fast = run(scenario, { faults });
  for (const record of [true, { isLight: true }, { from: 300_000, to: 600_000 }])
    expect(run(scenario, { faults, record }).digest).toBe(fast.digest);
  return fast;
}
const inFlow =
  (flow: (ctx: Context<State>, peers: Parameters<Tick>[2]) => Flow<unknown>, ticks = Infinity): Tick =>
  (state, ctx, peers) =>
    state.ticks <= ticks && ctx.spawn(flow(ctx, peers));

describe('shared memory', () => {
  const b = { on: { take: (state: State, data: Data) => void Object.assign(state, data) } };
  const checks = [finalState('complete', (view) => view.state<State>('b1')?.list.length === 90)];
  const cut = [isolate({ id: 'cut', node: 'b1', at: '805ms', for: '150ms' })];
  const replicating = (dataOf: (state: State) => Data) =>
    ticking(
      (state, ctx, [to]) => {
        state.list.push(state.ticks);
        ctx.send(to, 'take', dataOf(state));
      },
      { b, checks },
    );

  test.each<[string, (state: State) => Data]>([
    ['from the first message', ({ list }) => ({ list })],
    ['of the whole state', (state) => state],
    ['from a late message', ({ list, ticks }) => (ticks < 70 ? {} : { list })],
  ])('%s does not cross a partition', (_, dataOf) => {
    const harmless = runAll(replicating(dataOf));
    expect(harmless.status).toBe('held');
    expect(warnings(harmless)).toEqual([]);
    expect(runAll(replicating(dataOf), cut).status).toBe('violated');
  });

  test('in a single message cannot cause a pass', () => {
    const once = replicating(({ list, ticks }) => ({ list: ticks === 80 ? list : [...list] }));
    expect(runAll(once, cut).status).toBe('violated');
  });

  test('has the same result in a pilot run', () => {
    const scenario = replicating(({ list }) => ({ list }));
    const { faults = [], result } =
      evaluatedPilotRun(
        scenario,
        { seed: scenario.seed, params: {} },
        { until: 1, most: 1, begin: (live) => void live.add(cut[0] as Fault), step() {} },
        (all) => all,
      ) ?? {};
    expect(result).toMatchObject({ status: 'violated', digest: run(scenario, { faults }).digest });
  });

  test('is not reported for copies or node references, which keep their identity', () => {
    expect(warnings(runAll(replicating(({ list }) => ({ list: copyOf(list) }))))).toEqual([]);
    const tick: Tick = (state, ctx, [to]) => ctx.send(to, 'take', Object.assign(state, { to }).to as Data);
    const take = (_state: State, data: Data, ctx: Context<State>) => expect(data).toBe(ctx.self);
    expect(warnings(runAll(ticking(tick, { b: { on: { take } } })))).toEqual([]);
  });

  const asking = inFlow(function* (ctx, [to]) {
    const { value, error } = yield* ctx.attempt(ctx.call(to, 'take', {}));
    ((error ? error.detail : value) as State).list.push(1);
  }, 2);
  test.each<[string, NonNullable<NonNullable<Parameters<typeof ticking>[1]>['b']>]>([
    ['a step', { on: { take: (state) => ({ list: state.list }) } }],
    ['a durable step', { on: { take: (state, _, ctx) => ctx.disk.synced({ list: state.list }) } }],
    [
      'a rejection',
      {
        on: {
          take(state) {
            throw reject('no', 'no', { list: state.list });
          },
        },
      },
    ],
    [
      'a flow',
      {
        flows: {
          *take(_, ctx) {
            yield* ctx.sleep(1);
            return { list: ctx.state.list };
          },
        },
      },
    ],
    [
      'an update',
      {
        flows: {
          *take(_, ctx) {
            yield* ctx.sleep(1);
            return ctx.update((state) => ({ list: state.list }));
          },
        },
      },
    ],
  ])('in the reply of %s is copied', (_, peer) => {
    const unchanged = finalState('unchanged', (view) => view.state<State>('b1')?.list.length === 0);
    const result = runAll(ticking(asking, { b: peer, checks: [unchanged] }));
    expect(result.status).toBe('held');
  });

  test('does not link the receivers of a broadcast, a duplicate or a retry', () => {
    const seen = new Set<number>();
    const take = (_state: State, data: Data) => {
      seen.add((data as State).cell.value++);
      throw reject('again');
    };
    const tick = inFlow(function* (ctx, peers) {
      const data = { cell: { value: 0 } };
      for (const to of peers) ctx.send(to, 'take', data);
      yield* ctx.attempt(ctx.call(peers[0], 'take', data, { retry: immediateRetry() }));
    }, 4);
    runAll(ticking(tick, { b: { on: { take } } }), [duplicate({ at: '25ms', probability: 1 })]);
    expect([...seen]).toEqual([0]);
  });
});

describe('a wait without yield*', () => {
  test.each<[string, Tick]>([
    [
      'ctx.wait',
      inFlow(function* (ctx) {
        yield ctx.wait('never', 1);
      }),
    ],
    ['ctx.sleep', (_, ctx) => ctx.sleep(1)],
    ['ctx.disk.fsync', (state, ctx) => state.ticks === 50 && ctx.disk.fsync()],
    ['ctx.all', (_, ctx, [to]) => ctx.all([ctx.call(to, 'take', {})])],
    [
      'ctx.call',
      inFlow(function* (ctx, [to]) {
        yield* ctx.sleep(1);
        ctx.call(to, 'take', {});
      }, 1),
    ],
    [
      'ctx.work',
      inFlow(function* (ctx) {
        for (;;) {
          ctx.work(1);
          yield* ctx.sleep('1ms');
        }
      }, 1),
    ],
  ])('is an error with its line, unless the project accepts it: %s', (name, tick) => {
    expect(lineOf(errorOf(ticking(tick)).message)).toContain(`${name}(`);
    const result = run(acceptingKeys(ticking(tick), [`missing-yield ticker: ${name}`]));
    expect(result.actorWarnings).toMatchObject([{ code: 'missing-yield' }]);
  });

  test('is harmless for a sleep that is yielded', () => {
    const tick = inFlow(function* (ctx) {
      yield ctx.sleep(1);
    });
    expect(warnings(run(ticking(tick)))).toEqual([]);
  });

  test('is not reported if the wait comes later, or a failure or the end of the run prevents it', () => {
    const tick = inFlow(function* (ctx, [to]) {
      const later = ctx.call(to, 'take', {});
      yield* ctx.sleep('300ms');
      try {
        if (ctx.random.chance(0.5)) yield* ctx.wait('never', 1);
        yield* later;
      } catch {
        ctx.note('gives up');
      }
    });
    expect(warnings(run(ticking(tick)))).toEqual([]);
  });
});

test.each([
  ['then', () => void new Promise(() => {}).then(() => {})],
  ['queueMicrotask', () => queueMicrotask(() => {})],
  ['nextTick', () => process.nextTick(() => {})],
])('%s is one gap in a handler', (name, tick) => {
  const gaps = gapsOf(run(ticking(tick))).filter(({ code }) => code === 'host-async');
  expect(gaps.map(({ message }) => lineOf(message))).toEqual([expect.stringContaining(name)]);
});

test('a handler that returns a rejection, and an unknown field of an operation, are errors', () => {
  const ask = inFlow(function* (ctx, [to]) {
    yield* ctx.call(to, 'take', {});
  }, 1);
  expect(errorOf(ticking(ask, { b: { on: { take: () => reject('busy') } } })).field).toBe('peer: reply to take');
  expect(lineOf(errorOf(ticking((_, ctx) => ctx.invoked({ f: 'write', value: 1 }))).message)).toContain('ctx.invoked');
});

describe('a background flow that ends with a failure', () => {
  const busy = {
    on: {
      take(state: State) {
        if (++state.ticks >= 3) throw reject('busy');
      },
    },
  };
  const calling = (times: number) =>
    function* (ctx, [to]) {
      for (let i = 0; i < times; i++) {
        yield* ctx.sleep('10ms');
        yield* ctx.call(to, 'take', {});
      }
    };
  const failures = (scenario: Scenario) => run(scenario).verdicts.filter(({ type }) => type === 'unhandled-failure');
  const loop = ticking(inFlow(calling(Infinity), 1), { b: busy });

  test('is a violation if it is a loop, unless the project accepts it', () => {
    expect(failures(loop)).toMatchObject([{ status: 'violated', witness: { nodes: ['a'] } }]);
    expect(failures(acceptingKeys(loop, ['unhandled-failure']))).toEqual([]);
  });

  test('is a violation if it has started at the boot', () => {
    const start = (_state, ctx) =>
      ctx.spawn(function* () {
        yield* ctx.wait('never', 1);
      });
    expect(failures(ticking(() => {}, { a: { start } }))).toHaveLength(1);
  });

  test('is no violation if it is a single request of a handler', () => {
    expect(failures(ticking(inFlow(calling(1)), { b: busy }))).toEqual([]);
  });
});

test('an instance on the disk is a mistake only if it loses private fields', () => {
  class Open {
    value = 1;
  }
  class Closed {
    #value = 1;
    read = () => this.#value;
  }
  const writing = (record) => ticking((_, ctx) => ctx.disk.write('file', { record }));
  expect(warnings(run(writing(new Open())))).toEqual([]);
  expect(lineOf(errorOf(writing(new Closed())).message)).toContain('ctx.disk.write');
});
