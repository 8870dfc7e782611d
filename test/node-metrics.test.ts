/** The end-of-run metrics that actors compute in `figures`, in results, experiments and every report. */
import { describe, expect, test } from '@jest/globals';
import { runMetrics } from '../sim/experiment/run-metrics.ts';
import {
  crash,
  defineActor,
  defineScenario,
  holds,
  run,
  s,
  sometimes,
  type Actor,
  type RunResult,
} from '../sim/index.ts';
import { metricsCsv } from '../reports/index.ts';
import { renderSections } from '../reports/html/sections.ts';
import { textReport } from '../reports/formats/text.ts';

interface Ticks {
  ticks: number;
}

const ticking = (figures: NonNullable<Actor<Ticks, object>['figures']>): Actor<Ticks, object> =>
  defineActor<Ticks, object>({
    role: 'clock',
    init: () => ({ ticks: 0 }),
    start: (_state, ctx) => ctx.setTimer('tick', '1s'),
    timers: {
      tick(state, ctx) {
        state.ticks++;
        ctx.count('ticks');
        ctx.setTimer('tick', '1s');
      },
    },
    figures,
  });

const runWith = (figures: NonNullable<Actor<Ticks, object>['figures']>, downAtTheEnd = false): RunResult => {
  const scenario = defineScenario({
    name: 'ticking',
    question: 'What does the clock come to?',
    duration: s(9.5),
    recovery: false,
    build: ({ world }) => ({ clock: world.node('<clock>', { actor: ticking(figures) }) }),
    faults: ({ clock }) => [crash({ node: clock, at: s(4.5), ...(downAtTheEnd ? {} : { for: s(1) }) })],
    checks: () => [sometimes('true', () => true)],
    expect: holds(),
  });
  return run(scenario, { seed: 'figures' });
};

const perLife = (result: RunResult): unknown => result.metrics.figures;

describe('the end-of-run metrics of a node', () => {
  const both: NonNullable<Actor<Ticks, object>['figures']> = (state, { total }) => ({
    'ticks, of all': total('ticks') / 1_000,
    'in this life': state?.ticks,
  });

  test('see its final state and its counters across restarts', () => {
    const { metrics } = runWith(both);
    const [inThisLife, ofAll] = metrics.figures ?? [];
    expect(inThisLife).toMatchObject({ scope: '<clock>', name: 'in this life' });
    expect(ofAll?.value).toBe((4 + (inThisLife?.value ?? NaN)) / 1_000);
  });

  test('are unknown if they depend on the state of a node that is down', () => {
    const result = runWith(both, true);
    expect(perLife(result)).toEqual([
      { scope: '<clock>', name: 'in this life', value: null },
      { scope: '<clock>', name: 'ticks, of all', value: 0.004 },
    ]);
    // An experiment excludes this run, because 0 would be wrong.
    expect(runMetrics(result).get('<clock>/in this life')).toBeNaN();
    expect(runMetrics(result).get('<clock>/ticks, of all')).toBe(0.004);
  });

  test('appear in the terminal, the HTML report and CSV', () => {
    const result = runWith(both, true);
    const text = textReport([{ result, replayCommand: 'none' }]);
    expect(text).toContain('<clock> (clock): ticks, of all = 0.004\n');
    const { measures } = renderSections(result);
    expect(measures).toContain('&lt;clock&gt;');
    expect(measures).toMatch(/ticks, of all.*0\.004/s);
    expect(metricsCsv([result])).toContain('ticking,figures,<clock>,"ticks, of all",figure,last,,0.004\r\n');
  });

  test('must be finite, or the run fails with their name', () => {
    expect(() => runWith(() => ({ ratio: 0 / 0 }))).toThrow(
      '<clock>: ratio is NaN, expected a finite number or undefined',
    );
  });
});
