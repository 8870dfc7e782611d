import { describe, expect, test } from '@jest/globals';
import { htmlReport, markdownReport, stepsOf, textReport, chooseRecordingWindow } from '../../reports/index.ts';
import { chartsOf } from '../../reports/views/charts.ts';
import { headline } from '../../explain/facts/headline.ts';
import { lanesOf } from '../../reports/views/lanes.ts';
import { pageData } from '../../reports/html/page-data.ts';
import type { Loss, LossCause } from '../../sim/check/core/loss.ts';
import type { Verdict, Witness } from '../../sim/check/core/verdict.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import type { TraceData } from '../../sim/trace/trace.ts';
import { Trace } from '../../sim/trace/trace.ts';
import { ACKNOWLEDGED, HEALED, SPLIT, staleRead, WRONG } from '../support/register-result.ts';

const { result } = staleRead();
const trace = result.trace as TraceData;
const options = { assets: { script: '', style: '' }, replayCommand: 'orrery run' };
const END = result.engine.reached;

const CRASHED = 7_000;
const crash: FaultOutcome = { id: 'F2', text: 'crash n2', at: CRASHED, nodes: ['n2'], effects: 1 };

const lossVerdict: Verdict = {
  check: 'no acknowledged write is lost',
  kind: 'history',
  status: 'violated',
  message: 'a write is gone',
  witness: { sentence: 'a write is gone', at: ACKNOWLEDGED, operations: [0] },
};

/** Returns a run in which the write that n2 acknowledged is lost, with a known or an unknown cause. */
function lossRun(by: LossCause | undefined, faults = result.faults): RunResult {
  const recorded = new Trace();
  recorded.add('phase', 0, 1, -1, 'primary', 0);
  if (by !== undefined) recorded.add(by.kind === 'failover' ? 'phase' : 'crash', by.at, 1, -1, '', 0);
  const lost: Loss = { operation: 0, count: 1, acknowledged: 1, ...(by === undefined ? {} : { by }) };
  const verdict = { ...lossVerdict, witness: { ...(lossVerdict.witness as Witness), lost } };
  return { ...result, verdicts: [verdict], faults, trace: recorded.toData(trace.nodes, {}, END) };
}

const bySplit = result.faults[0] as FaultOutcome;
const CRASH_RUN = lossRun({ kind: 'crash', at: CRASHED, node: 'n2', faults: ['F2'] }, [bySplit, crash]);

describe('data loss', () => {
  test('has two times: the acknowledgement, and the later crash of the acknowledging node', () => {
    const { at, acknowledged, loss } = headline(CRASH_RUN);
    expect([acknowledged?.completedAt, loss?.at, loss?.fault, at]).toEqual([ACKNOWLEDGED, CRASHED, 'F2', CRASHED]);
    const told = stepsOf(CRASH_RUN).map(({ at, kind, row, text }) => `${at} ${kind} ${row} ${text}`);
    expect(told).toContain(`${ACKNOWLEDGED} operation 0 n2 acknowledges write x = new to c1`);
    expect(told).toContain(
      `${CRASHED} violation 2 F2: crash n2: n2 loses the data that it had not synced, including write x = new: “no acknowledged write is lost” is violated`,
    );
  });

  test('is reported in the same way without a trace', () => {
    const { trace: _trace, ...bare } = CRASH_RUN;
    expect(headline(bare).loss).toEqual({ ...headline(CRASH_RUN).loss, row: 0 });
    const text = textReport([{ result: bare, replayCommand: 'x' }]);
    expect(text).toContain('acknowledged at 0.0043 s, lost at 0.0070 s');
  });

  test('names the primary that stepped down', () => {
    const { loss } = headline(
      lossRun({ kind: 'failover', at: HEALED, node: 'n2', faults: ['F1'], was: 'primary', became: 'backup' }),
    );
    expect([loss?.at, loss?.fault]).toEqual([HEALED, undefined]);
    expect(loss?.text).toContain('n2 becomes backup (was primary)');
  });

  test('names the disk fault as well as the crash', () => {
    const lying: FaultOutcome = { ...crash, id: 'F3', text: 'lost writes n2', at: SPLIT };
    const by: LossCause = { kind: 'disk', at: CRASHED, node: 'n2', faults: ['F2', 'F3'] };
    expect(headline(lossRun(by, [lying, crash])).loss?.text).toBe(
      'F2: crash n2: n2 loses the data that it had not persisted because of F3: lost writes n2, including write x = new',
    );
  });

  test('with an unknown cause is reported at the end of the run', () => {
    const run = lossRun(undefined);
    expect(stepsOf(run).find((step) => step.kind === 'violation')).toMatchObject({ at: run.engine.reached });
    expect(markdownReport({ result: run, replayCommand: 'x' })).toContain('- lost: by the end of the run');
  });

  test('marks the fault that caused it, and the faults active since the acknowledgement', () => {
    const page = htmlReport(CRASH_RUN, options);
    expect(page).toContain('Faults: 2 of 2 active from acknowledgement to loss');
    expect(page.match(/<strong>caused the loss<\/strong>/g)?.length).toBe(1);
    const table = markdownReport({ result: CRASH_RUN, replayCommand: 'x' });
    expect(table).toMatch(/\| F2 .*\| caused the loss \|/);
    expect(table).toMatch(/\| F1 .*\| active \|/);
  });
});

describe('a result from version 0.1', () => {
  test('is reported with its earliest violation and the message of that check', () => {
    const late = { ...lossVerdict, check: 'late', witness: { sentence: 'late', at: HEALED, operations: [] } };
    const facts = { ...(lossVerdict.witness as Witness), facts: { lost: 1 } };
    const old = { ...result, verdicts: [late, { ...lossVerdict, witness: facts }] };
    const page = htmlReport({ ...old, expectation: { text: 'violates late', met: true, why: '' } }, options);
    expect(page).toContain('<p class="sentence"><bdi>a write is gone</bdi></p>');
  });
});

describe('the headline', () => {
  const verdict = (check: string, at: number): Verdict => ({
    ...lossVerdict,
    check,
    witness: { sentence: check, at, operations: [] },
  });
  const verdicts = [verdict('late', 900), verdict('early', 100), verdict('wanted', 500)];

  test('is the first check that the scenario expects to be violated', () => {
    const expectation = { text: '', checks: ['other', 'wanted'], met: true, why: '' };
    expect(headline({ ...result, verdicts, expectation }).verdict?.check).toBe('wanted');
    const both = { ...expectation, checks: ['late', 'early'] };
    expect(headline({ ...result, verdicts, expectation: both }).verdict?.check).toBe('late');
  });

  test('is the earliest violation when none is expected', () => {
    expect(headline({ ...result, verdicts }).verdict?.check).toBe('early');
  });
});

describe('a partly recorded run', () => {
  const partly: RunResult = { ...result, trace: { ...trace, from: 2_500, to: 5_150 } };

  test('shows a warning instead of claiming that the trace is complete', () => {
    const page = htmlReport(partly, options);
    expect(page).toContain('<strong>Only a window was recorded:</strong> 0.0025 s to 0.0052 s of');
    expect(page).toContain('<strong>Only a window was recorded</strong>: 2.65 ms of');
    expect(page).not.toContain('Nothing was truncated');
    expect(markdownReport({ result: partly, replayCommand: 'x' })).toContain('Only this window was recorded.');
  });

  test('has no rows for steps outside the window, and passes the window to the report', () => {
    const rows = new Map(stepsOf(partly).map((step) => [step.at, step.row]));
    expect([rows.get(SPLIT), rows.get(WRONG)]).toEqual([0, 0]);
    expect(rows.get(ACKNOWLEDGED)).toBeGreaterThan(0);
    const { recorded, opening } = pageData(partly);
    expect(recorded).toEqual([2_500, 5_150]);
    expect(opening[0]).toBeLessThan(5_150);
    expect(opening[1]).toBeGreaterThan(2_500);
  });

  test('records an SLO violation from its trigger, a safety violation up to the failure, and a loss from its acknowledgement', () => {
    const slo: Verdict = { ...lossVerdict, kind: 'slo', witness: { sentence: '', at: 9_500, operations: [] } };
    const ofService = chooseRecordingWindow({ ...result, verdicts: [slo] }, 1_000);
    expect(ofService.from).toBeLessThanOrEqual(SPLIT);
    expect(ofService.to).toBeGreaterThan(SPLIT + 800);
    const ofRead = chooseRecordingWindow(result, 1_000);
    expect(ofRead.from).toBeLessThan(WRONG - 500);
    expect(ofRead.to).toBeGreaterThan(WRONG);
    const ofLoss = chooseRecordingWindow(CRASH_RUN, 1_000);
    expect(ofLoss.from).toBeLessThan(ACKNOWLEDGED);
    expect(ofLoss.to).toBeGreaterThan(CRASHED);
  });
});

/** Returns a gauge that is sampled once per millisecond. */
const gauge = (name: string, levels: readonly number[]): RunResult['metrics']['gauges'][number] => ({
  scope: 'n1',
  name,
  value: levels.at(-1) ?? 0,
  mean: 0,
  min: 0,
  max: Math.max(...levels),
  series: { mode: 'level', bucketUs: 1_000, values: levels, max: levels },
});

describe('an SLO violation', () => {
  const slo: Verdict = { ...lossVerdict, kind: 'slo', witness: { sentence: 'slow', at: 9_500, operations: [] } };
  const told = (levels: readonly number[]): readonly string[] =>
    stepsOf({ ...result, verdicts: [slo], metrics: { ...result.metrics, gauges: [gauge('cpu.queue', levels)] } }).map(
      ({ at, text }) => `${at} ${text}`,
    );

  test('reports a queue that exceeds its earlier maximum and does not drain', () => {
    expect(told([1, 2, 3, 40, 200, 900, 2_000, 3_000, 4_000, 5_000])).toContain(
      "4000 n1's CPU queue exceeds 10, peaks at 5,000 and has not drained when the run ends",
    );
  });

  test('does not report a queue that was as long before the faults', () => {
    expect(told([900, 2, 3, 40, 200, 900, 900, 900, 900, 900]).join('\n')).not.toContain('queue');
  });

  test('reports the peak of a queue that drains', () => {
    expect(told([1, 2, 3, 40, 200, 900, 2_000, 300, 4, 0]).join('\n')).toContain('peaks at 2,000');
  });
});

describe('omitted steps', () => {
  test('changes between busy and idle are not steps', () => {
    const recorded = new Trace();
    for (const [at, phase] of [
      [0, 'idle'],
      [3_000, 'serving'],
      [4_000, 'idle'],
      [5_000, 'waiting'],
    ] as const)
      recorded.add('phase', at, 0, -1, phase, 0);
    const steps = stepsOf({ ...result, trace: recorded.toData(trace.nodes, {}, END) });
    expect(steps.filter((step) => step.kind === 'phase')).toEqual([]);
  });

  test('omitted faults are counted', () => {
    const faults = Array.from({ length: 9 }, (_, i) => ({ ...crash, id: `F${i}`, text: `crash ${i}`, at: i * 100 }));
    const steps = stepsOf({ ...result, faults });
    const shown = steps.filter((step) => step.kind === 'fault');
    expect(shown.at(-1)?.text).toContain(`, and ${9 - shown.length} other faults`);
  });
});

describe('consistent presentation', () => {
  test('lanes are in natural order, with n2 before n10', () => {
    const nodes = ['n10', 'n2', 'n1'].map((id) => ({ ...(result.nodes[0] as (typeof result.nodes)[number]), id }));
    expect(lanesOf({ ...result, nodes, faults: [] }, [], 0).map((lane) => lane.node)).toEqual(['n1', 'n2', 'n10']);
  });

  test('gauges with different units have separate charts', () => {
    const gauges = [gauge('cpu.queue', [5]), gauge('cpu.busy', [4]), gauge('sessions', [3])];
    const { levels } = chartsOf({ ...result, metrics: { ...result.metrics, gauges } });
    expect(levels.map(({ title, series }) => [title, series.length])).toEqual([
      ['Queues', 1],
      ['Busy', 1],
      ['Other gauges', 1],
    ]);
  });

  test('parameters that are durations are shown as durations', () => {
    const params = { faultFor: 3_000_000, rate: 3_000_000 };
    const page = htmlReport({ ...result, params, durations: ['faultFor'] }, options);
    expect(page).toContain('<bdi>3 s</bdi>');
    expect(page).toContain('<bdi>3000000</bdi>');
  });
});

describe('the opening view', () => {
  test('has the last event of a violation and its time, even if that is much later', () => {
    const steps = [{ number: 1, at: END, kind: 'violation', text: '', row: 3 }] as const;
    const [from, to] = pageData({ ...result, steps }).opening;
    expect([from <= trace.at[2], to >= trace.at[2], to >= END]).toEqual([true, true, true]);
  });

  test('starts with the lanes of the steps only if there are many nodes', () => {
    const firstLane = (count: number) => {
      const nodes = Array.from({ length: count }, (_, i) => ({ ...result.nodes[0], id: `x${i + 1}` }));
      const steps = [{ number: 1, at: END, kind: 'violation', text: '', row: 0, node: `x${count}` }] as const;
      return lanesOf({ ...result, nodes }, steps, END)[0].node;
    };
    expect([5, 30, 90].map(firstLane)).toEqual(['x1', 'x30', 'x90']);
  });
});
