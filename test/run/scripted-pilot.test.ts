/** A pilot with fixed faults must give the result of the plain run, or none. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { always, crash, eventually, ms, pause, run, sometimes } from '../../sim/index.ts';
import { evaluatedPilotRun } from '../../sim/run/pilot-verdicts.ts';
import { errorOf, finalCheck, scenarioOf, ticker } from './ticking.ts';

const tickers = (more) => scenarioOf({ a: ticker(), b: ticker() }, more);
const PAUSE = pause({ id: 'A', node: 'a', at: ms(20), for: ms(10) });

function piloted(scenario, faults, { until = ms(50), most = faults.length, complete = (same) => same, changed } = {}) {
  const pilot = { until, most, begin: (live) => faults.forEach((fault) => live.add(fault)), step() {} };
  return evaluatedPilotRun(scenario, { seed: scenario.seed, params: {} }, pilot, complete, changed).result;
}

test('checks see the same times of faults as in a plain run, whenever they read them', async () => {
  const time = fc.integer({ min: 1, max: 9 }).map((n) => ms(10 * n));
  const anyRun = fc.record({
    spans: fc.array(fc.record({ at: time, for: time }, { requiredKeys: ['at'] }), { minLength: 1, maxLength: 2 }),
    field: fc.constantFrom('healedAt', 'recoveryFrom', 'firstFaultAt', 'faults'),
    readFrom: time,
    until: time,
    most: fc.constantFrom(undefined, 3),
  });
  const answers = new Set();
  const property = fc.property(anyRun, ({ spans, field, readFrom, ...pilot }) => {
    const faults = spans.map((span, i) => crash({ id: `F${i}`, node: 'a', ...span }));
    const reads = [];
    const checks = () => [
      always('reads', (view) => view.now < readFrom || reads.push(view[field]) > 0),
      eventually('ticks', (view) => view.state('b').ticks > 6, { within: ms(10) }),
    ];
    const result = piloted(tickers({ checks }), faults, pilot);
    answers.add(result?.status);
    if (result === undefined) return;
    const seen = reads.splice(0);
    expect(JSON.stringify(result)).toBe(JSON.stringify(run(tickers({ checks }), { faults })));
    expect(seen).toEqual(reads);
  });
  const example = (at) => [{ spans: [{ at, for: ms(10) }], field: 'faults', readFrom: ms(90), until: ms(10) }];
  await fc.assert(property, { numRuns: 60, examples: [example(ms(20)), example(ms(60))] });
  expect(answers).toEqual(new Set([undefined, 'held', 'violated', 'undecided']));
});

test.each([
  ['after its last fault has healed', true, ms(30), 1],
  ['during its last fault', false, ms(20), 1],
  ['while it may add a fault', false, ms(30), 2],
])('if a check reads the faults %s, the pilot has a result: %p', (_when, hasResult, from, most) => {
  const checks = () => [always('reads', (view) => view.now < from || view.recoveryFrom === ms(30))];
  expect(piloted(tickers({ checks }), [PAUSE], { most })?.status).toBe(hasResult ? 'held' : undefined);
});

test.each([
  ['removed', () => []],
  ['changed', () => [{ ...PAUSE, for: ms(20) }]],
  ['added', (faults) => [...faults, crash({ id: 'B', node: 'b', at: ms(70) })]],
])('there is no result if a fault is %s afterwards', (_how, complete) => {
  expect(piloted(tickers(), [PAUSE], { complete })).toBeUndefined();
});

test.each([
  ['maxEvents', 'events', 'max-events'],
  ['maxEventsAtOneInstant', 'mostAtOneInstant', 'livelock'],
])('%s applies to the whole run, including the events of faults', (limit, statistic, rule) => {
  const faults = [crash({ id: 'A', node: 'a', at: ms(20) }), crash({ id: 'B', node: 'a', at: ms(20) })];
  const { engine } = run(tickers(), { faults });
  const limited = (spare) => tickers({ limits: { [limit]: engine[statistic] + spare } });
  expect(piloted(limited(0), faults).engine).toEqual(engine);
  expect(piloted(limited(-1), faults)).toBeUndefined();
  expect(errorOf(() => run(limited(-1), { faults }))).toMatchObject({ rule });
});

test('a `sometimes` check is notified of faults, and can compare with the run without them', () => {
  let notifications = 0;
  const { begin } = finalCheck('met', () => 'violated', {
    disturbed: () => void notifications++,
    withoutFaults: () => ({ check: 'met', kind: 'sometimes', status: 'undecided', message: 'never met' }),
  });
  const checks = () => [{ ...sometimes('met', () => false), begin }];
  expect(piloted(tickers({ checks }), [PAUSE]).status).toBe('undecided');
  expect(notifications).toBe(2);
});

test('faults are reported as they are added, and in time order before the run continues', () => {
  const reported = [];
  const changed = (faults) => reported.push(faults.map(({ id }) => id));
  piloted(tickers(), [PAUSE, crash({ id: 'B', node: 'b', at: 1 })], { changed });
  expect(reported).toEqual([['A'], ['A', 'B'], ['B', 'A']]);
});
