import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { nonlinearAxis } from '../../reports/html/nonlinear-axis.ts';
import { chartsOf } from '../../reports/views/charts.ts';
import { headline } from '../../explain/facts/headline.ts';
import { operationsSection } from '../../reports/html/operations-section.ts';
import { statesSection } from '../../reports/html/states-section.ts';
import { markdownReport } from '../../reports/index.ts';
import { html } from '../../reports/base/markup.ts';
import { explainOperations, type OperationExplanation } from '../../explain/facts/operation-explanation.ts';
import { clockLines, localClock } from '../../reports/views/node-clock.ts';
import { stateStrips } from '../../reports/views/state-strips.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { Metrics, run, type RunResult, type Scenario } from '../../sim/index.ts';
import { NodeClock } from '../../sim/world/nodes/node-clock.ts';
import { heldRun, staleRead } from '../support/register-result.ts';

const runs = new Map<string, RunResult>();
/** Returns the cached default run of a bundled scenario. */
function recorded(name: string, record = true): RunResult {
  const scenario = bundledScenarios.find((one) => one.name === name) as Scenario;
  const result = runs.get(name) ?? run(scenario, { seed: scenario.seed, record });
  runs.set(name, result);
  return result;
}
const lines = ({ lines: told }: OperationExplanation): Readonly<Record<string, string>> => Object.fromEntries(told);

describe('client operations', () => {
  test('a history has a valid prefix in a feasible order, followed by the first invalid operation @slow', () => {
    const [story] = explainOperations(recorded('stale-read')) as [OperationExplanation];
    const illegal = story.bars.filter(({ standing }) => standing === 'illegal');
    expect(illegal.map(({ op }) => [op.client, op.f, op.output])).toEqual([['c2', 'read', 'c1.53']]);
    expect(lines(story)['because']).toBe('x could only be c1.54 at that point, not c1.53');
    expect(lines(story)['valid prefix']).toMatch(/^148 operations on x that completed earlier/);
    const placed = story.bars.filter(({ place }) => place !== undefined).sort((a, b) => a.place! - b.place!);
    expect(placed.length).toBeGreaterThan(20);
    let value: unknown;
    for (const [i, { op, point }] of placed.entries()) {
      expect(point).toBeGreaterThanOrEqual(Math.max(op.invokedAt, placed[i - 1]?.point ?? 0));
      expect(point).toBeLessThanOrEqual(op.completedAt);
      if (op.f === 'write') value = op.input;
      else if (value !== undefined) expect(op.output).toBe(value);
    }
  });

  test('a limit is violated by the first operation that completes beyond it', () => {
    const result = recorded('limiter-fail-open', false);
    const [story] = explainOperations(result) as [OperationExplanation];
    const ids = new Set(headline(result).verdict?.witness?.operations);
    const byEnd = result.operations.filter(({ id }) => ids.has(id)).toSorted((a, b) => a.completed - b.completed);
    expect(story.bars.find(({ standing }) => standing === 'illegal')?.op).toBe(byEnd[100]);
    const others = story.bars.filter(({ standing }) => standing !== 'illegal');
    for (const { op, standing } of others) expect(standing).toBe(byEnd.indexOf(op) < 100 ? 'legal' : 'evidence');
    expect(story.bars.length + story.omitted).toBe(byEnd.length);
    expect(story.words).toMatchObject({ illegal: 'first over the limit', evidence: 'over the limit' });
  });

  test('lost writes are labelled as such, and every violated history check is explained', () => {
    const stories = explainOperations(recorded('canary', false));
    expect(stories.map(({ check }) => check)).toEqual(['no acknowledged write is lost', 'linearizable register']);
    expect(stories[0]?.words.illegal).toBe('acknowledged but lost');
    expect(stories[0]?.bars.every(({ standing }) => standing === 'illegal')).toBe(true);
    expect(lines(stories[0]!)['acknowledged']).toBe('263 operations; 13 of them are missing at the end');
  });

  test('an invariant is explained with nearby operations; a run that held and an SLO have no explanation', () => {
    const result = recorded('lease-drift');
    const [story] = explainOperations(result) as [OperationExplanation];
    const { at } = headline(result);
    expect(story.bars.map(({ standing }) => standing)).toEqual(story.bars.map(() => 'beside'));
    expect(story.bars.some(({ op }) => op.invokedAt <= at! && op.completedAt >= at!)).toBe(true);
    expect(operationsSection(heldRun())).toBe('');
    const { result: failed } = staleRead();
    const verdicts = failed.verdicts.map((verdict) => ({
      ...verdict,
      kind: 'slo' as const,
      witness: { sentence: 'slow', at: 1, operations: [] },
    }));
    expect(explainOperations({ ...failed, verdicts })).toEqual([]);
  });

  test('each bar links to the completion of its operation, if that was recorded', () => {
    const result = recorded('stale-read');
    const trace = result.trace!;
    const page = html`${operationsSection(result)}`.text;
    const links = [...page.matchAll(/<a class="op (\w+)" href="#e=(\d+)">\s*<title>([^<]*)/g)];
    expect(links.length).toBe(explainOperations(result).reduce((sum, { bars }) => sum + bars.length, 0));
    const [, , row, title] = links.find(([, standing]) => standing === 'illegal')!;
    expect(title).toBe('c2 read x → c1.53, 3.0431 s to 3.0435 s (first invalid operation)');
    expect(trace.kinds[trace.kind[Number(row) - 1]!]).toBe('complete');
    expect(html`${operationsSection({ ...result, trace: undefined as never })}`.text).not.toContain('<a class="op');
  });

  test('the Markdown report has the same explanation', () => {
    const markdown = markdownReport({ result: recorded('stale-read'), replayCommand: 'x' });
    expect(markdown).toContain('- first invalid operation: c2 read x → c1.53, 3.0431 s to 3.0435 s');
    expect(markdown).toContain('- because: x could only be c1.54 at that point, not c1.53');
  });

  test('names that contain markup are escaped', () => {
    const evil = (name: string): string => `${name}</text><script>alert(1)</script>"'\u202e`;
    const page = html`${operationsSection(staleRead(evil).result)}`.text;
    expect(page).not.toContain('<script');
    expect(page).not.toContain('\u202e');
    expect(page).toContain('&lt;script&gt;');
  });
});

describe('the axis of the operations chart', () => {
  test('preserves the order of all times and stays within its range', async () => {
    const instants = fc.array(fc.integer({ min: 0, max: 1e9 }), { minLength: 1, maxLength: 120 });
    await fc.assert(
      fc.property(instants, fc.array(fc.integer({ min: 0, max: 1e9 })), (marks, asked) => {
        const axis = nonlinearAxis(marks);
        const places = [...marks, ...asked].sort((a, b) => a - b).map((at) => axis.place(at));
        expect(places.every((place, i) => place >= 0 && place <= 1 && place >= (places[i - 1] ?? 0) - 1e-12)).toBe(
          true,
        );
        expect(axis.place(Math.min(...marks))).toBe(0);
      }),
    );
  });

  test('is nonlinear for few times, and linear for many', () => {
    expect(nonlinearAxis([0, 100, 10_000]).place(100)).toBeGreaterThan(0.05);
    const many = Array.from({ length: 200 }, (_, i) => i * i);
    const end = many.at(-1)!;
    for (const at of [1, 77, 5_000]) expect(nonlinearAxis(many).place(at)).toBeCloseTo(at / end, 9);
  });
});

describe('state timelines', () => {
  const clock = { now: 0 };
  const at = (now: number, act: () => void): void => {
    clock.now = now;
    act();
  };

  test('marks show the fraction of time in each state, and a brief severe state stays visible', () => {
    clock.now = 0;
    const metrics = new Metrics(clock);
    const breaker = metrics.mark('n1', 'breaker');
    at(0, () => breaker.set('closed'));
    at(400_000, () => breaker.set('open'));
    at(400_100, () => breaker.set('half-open'));
    at(500_000, () => breaker.set('closed'));
    const { strips, omitted } = stateStrips(metrics.toJSON(), 1_000_000);
    expect(omitted).toBe(0);
    expect(strips.map(({ name }) => name)).toEqual(['n1 breaker']);
    const { spans, shares, remark } = strips[0]!;
    expect(remark).toBe('');
    expect(shares.map(({ state }) => state)).toEqual(['closed', 'half-open', 'open']);
    expect(shares.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1, 9);
    expect(spans).toEqual([
      { from: 0, to: 400_000, state: 'closed' },
      { from: 400_000, to: 402_000, state: 'open' },
      { from: 402_000, to: 500_000, state: 'half-open' },
      { from: 500_000, to: 1_000_000, state: 'closed' },
    ]);
  });

  test('the states of gates are inferred from their counters, unless they mark them', () => {
    clock.now = 0;
    const metrics = new Metrics(clock);
    const count = (scope: string, name: string): void => metrics.counter(scope, name, { series: true }).add();
    for (let now = 0; now < 1_000_000; now += 5_000)
      at(now, () => {
        count('g1', 'admitted');
        if (now >= 200_000 && now < 300_000) count('g1', 'limited');
        if (now >= 250_000 && now < 400_000) count('g1', 'failed-open');
        if (now >= 900_000) count('shop', 'shedder refused');
        if (now >= 900_000) count('shop', 'breaker refused');
      });
    at(0, () => metrics.mark('shop', 'breaker').set('closed'));
    const { strips } = stateStrips(metrics.toJSON(), 1_000_000);
    expect(strips.map(({ name }) => name)).toEqual(['shop breaker', 'g1 gate', 'shop shedder']);
    expect(strips[1]?.spans.map(({ state }) => state)).toEqual(['passing', 'limiting', 'failing open', 'passing']);
    expect(strips[1]?.spans[2]).toEqual({ from: 250_000, to: 400_000, state: 'failing open' });
    expect(strips[2]?.shares).toEqual([
      { state: 'passing', share: 0.9 },
      { state: 'refusing', share: 0.1 },
    ]);
  });

  test('appear in the report with the faults behind them, and state names are escaped', () => {
    const { result } = staleRead();
    clock.now = 0;
    const metrics = new Metrics(clock);
    metrics.mark('n1', 'breaker').set('<b>open</b>');
    const page = html`${statesSection({ ...result, metrics: metrics.toJSON() })}`.text;
    expect(page).toContain('&lt;b&gt;open&lt;/b&gt;');
    expect(page).not.toContain('<b>');
    expect(page.match(/class="band hue-/g)).toHaveLength(1);
    expect(statesSection(result)).toBe('');
  });

  test('a store outage appears as the gates failing open', () => {
    const { strips } = stateStrips(recorded('limiter-fail-open', false).metrics, 15_000_000);
    for (const { spans } of strips) {
      const open = spans.filter(({ state }) => state === 'failing open');
      expect(open[0]?.from).toBeGreaterThan(3_800_000);
      expect(open.at(-1)?.to).toBeLessThan(7_300_000);
    }
    expect(strips.map(({ name }) => name)).toEqual(['g1 gate', 'g2 gate', 'g3 gate', 'g4 gate']);
  });
});

test('gauges with a capacity are charted as their mean utilisation', () => {
  const clock = { now: 0 };
  const metrics = new Metrics(clock);
  const busy = metrics.gauge('db', 'cpu.busy', { series: true, capacity: 4 });
  busy.set(4);
  clock.now = 2_500;
  busy.set(0);
  clock.now = 10_000;
  const { levels } = chartsOf({ ...staleRead().result, metrics: metrics.toJSON() });
  expect(levels.map(({ title, share, series }) => [title, share, series])).toEqual([
    ['Utilisation', true, [{ name: 'db cpu', bucketUs: 10_000, values: [0.25] }]],
  ]);
});

describe('a node’s local clock', () => {
  const bend = fc.oneof(
    fc.record({ what: fc.constant('drift' as const), by: fc.integer({ min: -900_000, max: 900_000 }) }),
    fc.record({ what: fc.constant('step' as const), by: fc.integer({ min: -5_000_000, max: 5_000_000 }) }),
    fc.record({ what: fc.constant('mislead' as const), by: fc.integer({ min: -1_000, max: 1_000 }) }),
    fc.record({ what: fc.constant('freeze' as const), by: fc.constant(0) }),
  );

  test('is reconstructed from its changes to match every reading', async () => {
    const acts = fc.array(fc.tuple(bend, fc.integer({ min: 1, max: 3_000_000 })), { maxLength: 12 });
    await fc.assert(
      fc.property(acts, fc.constantFrom(0, 250), fc.constantFrom(0, -7_000), (steps, driftPpm, offset) => {
        const virtual = { now: 0 };
        const clock = new NodeClock(virtual, { driftPpm, offset }, true);
        const readings: [number, number, number][] = [];
        for (const [{ what, by }, wait] of steps) {
          if (what === 'drift') clock.addDrift(by);
          else if (what === 'step') clock.step(by);
          else if (what === 'mislead') clock.mislead(by);
          else clock.freeze('monotonic');
          virtual.now += wait;
          readings.push([virtual.now, clock.monotonic, clock.wall]);
          virtual.now++;
        }
        for (const [at, monotonic, wall] of readings) {
          const told = localClock(clock.turns, at);
          // Each change stores integer readings, which loses less than 1 µs.
          expect(Math.abs(told.monotonic - monotonic)).toBeLessThanOrEqual(1);
          expect(Math.abs(told.wall - wall)).toBeLessThanOrEqual(1);
        }
      }),
    );
  });

  test('keeps a bounded history of changes, and only in a recorded run', () => {
    const virtual = { now: 0 };
    expect(new NodeClock(virtual, { driftPpm: 5 }).turns).toBeUndefined();
    const clock = new NodeClock(virtual, {}, true);
    expect(clock.turns).toEqual([]);
    for (let i = 0; i < 10_000; i++) {
      virtual.now += 10;
      clock.step(1);
    }
    expect(clock.turns!.length).toBeLessThanOrEqual(2_048);
    expect(localClock(clock.turns, virtual.now).wall).toBe(clock.wall);
  });

  test('only a skewed clock is shown', () => {
    const result = recorded('lease-drift');
    const clock = result.nodes.find(({ id }) => id === 'h1')?.clock;
    const at = headline(result).at!;
    const own = localClock(clock, at);
    expect(clockLines(own, at)).toEqual([['local clock', '3.5326 s, 656.8 ms behind, rate ×0.7']]);
    expect(result.nodes.find(({ id }) => id === 'h2')?.clock).toBeUndefined();
    expect(clockLines(localClock(undefined, at), at)).toEqual([]);
  });
});
