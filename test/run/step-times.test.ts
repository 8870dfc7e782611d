import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crash, ms, NEVER, parseSchedule, pause, reproOf, restart, rollingRestart, run } from '../../sim/index.ts';
import { resolveSteps } from '../../sim/run/resolve-steps.ts';
import { errorOf, idle, scenarioOf, ticker } from './ticking.ts';

const scenario = scenarioOf({ clock: ticker(), a: idle(), b: idle(), c: idle() });
const TICK = { node: 'clock', fires: 'tick' };
const TICKS = Array.from({ length: 10 }, (_, i) => ms(10 * (i + 1)));
const time = (max) => fc.integer({ min: 1, max: max / 5 }).map((n) => ms(5 * n));
const anyStep = fc
  .record(
    { nth: fc.integer({ min: 1, max: 5 }), since: time(80), delay: time(20), deadline: time(100) },
    { requiredKeys: [] },
  )
  .filter(({ since = 0, deadline = Infinity }) => since < deadline);

function instantOf({ nth = 1, since = 0, delay = 1, deadline = Infinity }, after = 0) {
  const tick = TICKS.filter((at) => at > after && at >= since && at < deadline)[nth - 1];
  return (tick ?? Infinity) + delay;
}

test('a fault starts after its step, and a run in which it is still due is undecided', async () => {
  const property = fc.property(anyStep, (step) => {
    const { faults, status } = run(scenario, { faults: [pause({ node: 'a', after: { ...TICK, ...step }, for: 1 })] });
    const start = instantOf(step);
    const isLeftOut = start === Infinity && 'deadline' in step;
    expect(faults.map(({ at }) => at)).toEqual(isLeftOut ? [] : [Math.min(start, NEVER)]);
    expect(status).toBe(isLeftOut || start < ms(100) ? 'held' : 'undecided');
  });
  await fc.assert(property, { numRuns: 60, examples: [[{ since: ms(90), delay: ms(10) }], [{ deadline: ms(10) }]] });
});

test('a fault ends after its step or at its deadline, and a fault that waits for that end follows it', async () => {
  const property = fc.property(time(60), anyStep, (at, step) => {
    const { deadline = Infinity } = step;
    fc.pre(at < deadline);
    const { faults, missed } = resolveSteps(scenario, { seed: '1' }, [
      pause({ id: 'A', node: 'a', at, until: { ...TICK, ...step } }),
      pause({ id: 'B', node: 'b', after: { ...TICK, since: 'A ends' }, for: 1 }),
    ]);
    const end = Math.min(instantOf(step, at), deadline);
    const next = instantOf({ since: end });
    expect(at + (faults[0].for ?? Infinity)).toBe(end);
    expect(faults[1].at).toBe(Math.min(next, NEVER));
    expect(missed).toHaveLength([end, next].filter((one) => one === Infinity).length);
    if (next === Infinity) expect(faults[1].after.since).toBe(end === Infinity ? 'A ends' : end);
  });
  const examples = [
    [ms(60), { nth: 5 }],
    [ms(60), { nth: 4 }],
  ];
  await fc.assert(property, { numRuns: 60, examples });
});

const FIRST = { id: 'A', at: ms(15) };
const followed = (first, since) =>
  run(scenario, { faults: [first, pause({ node: 'c', after: { ...TICK, since }, for: 1 })] });

test.each([
  ['A starts', 20, crash({ ...FIRST, node: 'a' })],
  ['A starts', 20, crash({ ...FIRST, node: 'a', for: ms(30) })],
  ['A ends', 50, crash({ ...FIRST, node: 'a', for: ms(30) })],
  ['A ends', 50, crash({ ...FIRST, node: 'a', for: ms(30), restart: false })],
  ['A ends', 20, restart({ ...FIRST, node: 'a' })],
  ['A ends', 60, rollingRestart({ ...FIRST, nodes: ['a', 'b'], stagger: ms(40) })],
])('the first tick since %s is at %i ms (%#)', (since, tick, first) => {
  expect(followed(first, since).faults[1].at).toBe(ms(tick) + 1);
});

test('a step cannot wait for the end of a permanent fault', () => {
  const error = errorOf(() => followed(crash({ ...FIRST, node: 'a' }), 'A ends'));
  expect(error).toMatchObject({ name: 'ConfigError', field: 'faults[1].after.since' });
});

test('a schedule without steps is resolved as it is', () => {
  const faults = [crash({ ...FIRST, node: 'a' })];
  expect(resolveSteps(scenario, { seed: '1' }, faults)).toMatchObject({ faults, missed: [] });
});

test('a step is found in the reseeded future of a run', () => {
  let delay;
  const clock = ticker((ctx, ticks) => {
    if (ticks !== 1) return;
    delay = 1 + Math.floor(ctx.random.next() * ms(50));
    ctx.setTimer('tick', delay);
  });
  const faults = [pause({ node: 'a', after: { ...TICK, nth: 2 }, for: 1 })];
  const starts = [1, 2].map((salt) => {
    const [{ at }] = run(scenarioOf({ clock, a: idle() }), { faults, redraw: { at: ms(5), salt } }).faults;
    expect(at).toBe(ms(10) + delay + 1);
    return at;
  });
  expect(starts[0]).not.toBe(starts[1]);
});

test.each([
  [1, { at: ms(60) + 1 }],
  [99, { after: { since: ms(55) } }],
])('a repro stores a time in place of the end of another fault (tick %i)', (nth, stored) => {
  const faults = [
    rollingRestart({ ...FIRST, nodes: ['a', 'b'], stagger: ms(40) }),
    pause({ node: 'c', after: { ...TICK, since: 'A ends', nth }, for: 1 }),
  ];
  expect(parseSchedule(reproOf(run(scenario, { faults })).schedule)[1]).toMatchObject(stored);
});
