import { describe, expect, test } from '@jest/globals';
import { clockDrift, crash, defineJournal, ms, pause, run, tornWrite, type Fault } from '../../sim/index.ts';
import { init, ticking, type State, type Tick } from './ticking.ts';

test('run uses the scenario’s seed by default', () => {
  const scenario = ticking((state, ctx) => state.list.push(ctx.random.int(100)));
  expect(run(scenario, { faults: [] }).digest).toBe(run(scenario, { seed: scenario.seed }).digest);
  expect(run(scenario).digest).not.toBe(run(scenario, { seed: 'other' }).digest);
});

describe('timers with a key', () => {
  function fired(tick: Tick, faults: Fault[] = []) {
    const all: unknown[] = [];
    run(ticking(tick, { a: { timers: { expire: (_state, _ctx, data) => void all.push(data) } } }), { faults });
    return all;
  }
  const several: Tick = ({ ticks }, ctx) => {
    if (ctx.clock.monotonic === ms(10)) {
      for (const key of ['x', 'y', 'z:1']) ctx.setTimer(`expire:${key}`, '100ms');
      ctx.setTimer('expire', '400ms', 'plain');
    } else if (ticks === 3 && ctx.timerArmed('expire:x')) {
      ctx.setTimer('expire:x', '200ms', 7);
      ctx.cancelTimer('expire:y');
    }
  };

  test.each([
    ['no fault', []],
    ['a pause', [pause({ node: 'a', at: '25ms', for: '120ms' })]],
    ['clock drift', [clockDrift({ node: 'a', at: '15ms', ppm: 1000 })]],
  ])('are reset and cancelled one by one, under %s', (_, faults) => {
    expect(fired(several, faults)).toEqual(['z:1', 7, 'plain']);
  });

  test('end with a crash', () => {
    expect(fired(several, [crash({ node: 'a', at: '50ms', for: '1ms' })])).toEqual([]);
  });

  test('stay separate when their places are reused', () => {
    const keys = fired(({ ticks }, ctx) => ctx.setTimer(`expire:${ticks}`, '55ms'));
    expect(keys).toEqual(Array.from({ length: 90 }, (_, i) => `${i + 1}`));
  });

  test('need a handler', () => {
    expect(() => fired((_, ctx) => ctx.cancelTimer('other:x'))).toThrow(expect.objectContaining({ rule: 'timer' }));
  });
});

describe.each(['write', 'commit'] as const)('journal.%s', (method) => {
  const journal = defineJournal<State, number>({ init, apply: (state, record) => state.list.push(record) });

  test('keeps every durable record across crashes and torn writes', () => {
    const durable: number[] = [];
    const visible = new Set<boolean>();
    let last: number[] = [];
    const tick: Tick = (_, ctx) => {
      const record = ctx.clock.wall;
      ctx.spawn(
        (function* () {
          yield* journal[method](ctx, record);
          durable.push(record);
          last = ctx.state.list;
        })(),
      );
      ctx.spawn(
        (function* () {
          visible.add(ctx.state.list.includes(record));
          yield* ctx.sleep(1);
        })(),
      );
    };
    const crashes = [100_001, 505_000].map((at) => crash({ node: 'a', at, for: '10ms' }));
    const result = run(ticking(tick, { a: { recover: journal.recover } }), {
      faults: [tornWrite({ node: 'a', at: 0 }), ...crashes],
    });
    expect(result.faults[0]?.effects).toBe(1);
    expect(last).toEqual(durable);
    expect([...visible]).toEqual([method === 'write']);
    expect(result.actorWarnings).toBeUndefined();
  });

  test('needs yield*', () => {
    expect(() => run(ticking((_, ctx) => journal[method](ctx, 1)))).toThrow(/without yield/);
  });
});

test('attempt returns values and call errors, but does not hide a bug', () => {
  const results: unknown[] = [];
  const scenario = ticking((_, ctx) =>
    ctx.spawn(
      (function* () {
        results.push(yield* ctx.attempt(ctx.disk.synced(1)), yield* ctx.attempt(ctx.wait('never', 1)));
        yield* ctx.attempt(
          (function* () {
            yield* ctx.sleep(1);
            throw new TypeError('a bug');
          })(),
        );
      })(),
    ),
  );
  expect(() => run(scenario)).toThrow(expect.objectContaining({ rule: 'exception' }));
  expect(results).toMatchObject([
    { ok: true, value: 1 },
    { ok: false, error: { code: 'timeout' } },
  ]);
});
