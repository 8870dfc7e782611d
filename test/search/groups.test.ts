/** How findings form groups, and which failures a search shrinks. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { searchMarkdown, searchPage, searchText } from '../../reports/index.ts';
import { groupEntries } from '../../reports/search/failure-groups.ts';
import { searchReport } from '../../reports/search/search-report.ts';
import { NO_COVERAGE } from '../../sim/search/coverage/coverage.ts';
import { Findings } from '../../sim/search/results/findings.ts';
import { failureGroups } from '../../sim/search/results/groups.ts';
import { totalOf } from '../../sim/search/trials/run-counter.ts';

const finding = (property, fields = {}) => ({
  property,
  impact: 'safety',
  signature: property,
  message: `${property} broke`,
  index: 0,
  count: 1,
  drawn: [],
  schedule: [{ kind: 'crash', at: '1s' }],
  minimising: { ended: 'done' },
  necessity: [],
  ...fields,
});
const also = (property) => ({ alsoViolates: [{ property }] });
const outage = { impact: 'outage', severity: {} };
const slo = { impact: 'slo' };
const rough = {
  schedule: [{}, {}],
  minimising: { ended: 'budget', isTriggerOnly: true },
  necessity: [{ without: 'not tested' }],
};

test.each([
  ['one kind of violation', [finding('a'), finding('a')], ['aa']],
  ['two kinds of violation', [finding('a', { way: 'lost' }), finding('a', { way: 'twice' })], ['a', 'a']],
  ['checks that no repro violates together', [finding('a'), finding('b')], ['a', 'b']],
  ['a chain of shared repros', [finding('a', also('c')), finding('b', also('c')), finding('c')], ['abc']],
  ['a repro with another kind of violation', [finding('a', also('b')), finding('b', { way: 'lost' })], ['a', 'b']],
  ['a violation that needs no fault', [finding('a', also('b')), finding('b', { schedule: [] })], ['a', 'b']],
  ['each impact', [finding('c', slo), finding('b', { impact: 'outage' }), finding('a', also('b'))], ['a', 'b', 'c']],
  ['SLOs', [finding('c', { ...slo, schedule: [] }), finding('a', slo), finding('b', slo)], ['c', 'ab']],
  ['an SLO missed at its clients', [finding('a', { ...slo, affectsClients: true }), finding('b', slo)], ['ba']],
  ['a late recovery and none', [finding('a', outage), finding('a', { ...outage, way: 'not recovered' })], ['aa']],
  ['experiments', [finding('a', { experiment: {} }), finding('a', { experiment: {} })], ['a', 'a']],
  ['a violation of one route', [finding('a', also('b')), finding('b', { violation: { subject: '/' } })], ['a', 'b']],
  ['a rough trigger', [finding('a', { ...also('b'), ...rough }), finding('b')], ['a', 'b']],
  [
    'a rough trigger of a check that has an example',
    [finding('a', { ...also('b'), ...rough }), finding('b'), finding('a', { way: 'lost' })],
    ['ba', 'a'],
  ],
  ['an example with fewer faults', [finding('a', { ...also('b'), schedule: [{}, {}] }), finding('b')], ['ba']],
])('the groups of %s', (_, findings, expected) => {
  expect(failureGroups(findings).map((group) => group.findings.map(({ property }) => property).join(''))).toEqual(
    expected,
  );
});

/** Answers the last of `workers` wanted failures at a time. Shrinking keeps the first cause, and takes 20 runs. */
function investigated(failures, options, workers) {
  const findings = new Findings({ nodes: [], minimised: true, ...options });
  const work = () => {
    const next = findings.wanted(workers, workers > 1).at(-1);
    if (next === undefined) return false;
    const { index, property, stage } = next;
    const causes = failures[index].causes.slice(0, 1);
    const minimising = { isTriggerOnly: stage === 'trigger' };
    const fields = { index, causes, signature: property + causes, minimising, repro: {} };
    findings.answer(next, { finding: finding(property, fields), runs: 20 });
    return true;
  };
  for (const [index, failure] of failures.entries()) {
    findings.addFailed({ index, ways: [], ...failure });
    if (index % workers === 0) work();
  }
  findings.close();
  while (work());
  const { found, runs, unexamined } = findings;
  return { found, runs: totalOf(runs).runs, unexamined };
}

test.each([{ isFrugal: true }, { objectives: ['a', 'b'] }])(
  'with %j, only examples are shrunk, for any workers @slow',
  async (options) => {
    const failure = fc.record({
      violated: fc.subarray(['a', 'b'], { minLength: 1 }),
      causes: fc.shuffledSubarray([...'pqrstuvwxyz'], { minLength: 1, maxLength: 2 }),
    });
    await fc.assert(
      fc.property(fc.array(failure, { size: 'medium' }), fc.integer({ min: 2, max: 6 }), (failures, workers) => {
        const { found, runs } = investigated(failures, options, 1);
        expect(investigated(failures, options, workers)).toEqual(investigated(failures, options, 1));
        const shrunk = found.filter(({ minimising }) => !minimising.isTriggerOnly).map(({ property }) => property);
        expect(shrunk.sort()).toEqual([...new Set(failures.flatMap(({ violated }) => violated))].sort());
        expect(runs).toBeLessThanOrEqual(options.isFrugal ? 240 : Infinity);
      }),
    );
  },
);

describe('the report', () => {
  const entryOf = (findings, coverage = {}, fields = {}) => ({
    summary: {
      scenario: 'probe',
      question: 'What broke?',
      profile: 'crashes',
      schedules: 10,
      violated: findings.length,
      virtualTime: 0,
      extraRuns: 0,
      findings,
      notReproduced: [],
      coverage: { ...NO_COVERAGE, ...coverage },
      gaps: { cells: [], sometimes: [] },
      ...fields,
    },
    findings: findings.map((one) => ({
      finding: one,
      replayCommand: 'REPLAY',
      steps: [{ time: '1 s', text: 'STEP', changes: [] }],
    })),
  });

  test('has the steps of three examples in the terminal, and of all in a document', () => {
    const entry = entryOf([...'abcde'].map((name) => finding(name)));
    expect(searchText(entry).match(/STEP/g)).toHaveLength(3);
    expect(searchText(entry).match(/REPLAY/g)).toHaveLength(5);
    expect(searchMarkdown(entry).match(/STEP/g)).toHaveLength(5);
  });

  test('gives the example’s own message for a joined check, and its own entry first', () => {
    const identities = [...'pqrstu'].map((name) => ({ check: 'a', faults: [`crash on ${name}`] }));
    const alsoViolates = [{ property: 'b', message: 'b broke here too' }];
    const text = searchText(
      entryOf([finding('a', { alsoViolates, identities, patterns: ['crash on u'] }), finding('b')]),
    );
    expect(text).toContain('b broke here too');
    expect(/faults: \[(.*)\]/.exec(text)[1]).toBe('crash on u');
  });

  test('lists the checks of the experiments', () => {
    const checks = {
      a: { routes: 2, differences: 1 },
      b: { routes: 0, differences: 0 },
      c: { routes: 2, differences: 0 },
    };
    const experiments = { executions: 9, tested: [], untested: [], harmless: [], warnings: [], checks };
    const { overview } = searchReport(entryOf([], { verdicts: {} }, { experiments }));
    expect(overview.checks.map(({ status }) => status)).toEqual(['accepted', 'undecided', 'held']);
  });

  test('of an early stop shows no check as passed, and names those without a verdict', () => {
    const coverage = { verdicts: { a: { held: 1, violated: 9 }, b: { held: 7, violated: 0 } }, checks: { quiet: {} } };
    const pageOf = (fields) => searchPage(entryOf([finding('a')], coverage, fields), { style: '' });
    expect(pageOf({})).toContain('<span class="mark held');
    expect(pageOf({ stoppedEarly: true })).not.toContain('<span class="mark held');
    expect(searchText(entryOf([finding('a')], coverage, { stoppedEarly: true }))).toMatch(/no verdict yet +quiet/);
  });

  test('lists a fault on the clients as a trigger only for an SLO that has no other', () => {
    const miss = (check, place) =>
      finding(check, { ...slo, patterns: [`crash on ${place}`], affectsClients: place !== 'db' });
    const [{ triggers }] = groupEntries(entryOf([miss('a', 'db'), miss('a', 'users'), miss('b', 'bots')]).findings);
    expect(triggers.map(({ name }) => name)).toEqual(['crash on db', 'crash on bots']);
  });

  test('calls only those checks and cells held that have held and never failed', () => {
    const verdicts = { a: { held: 5, violated: 4 }, b: { held: 7, violated: 0 } };
    const counts = (held, failed) => ({ runs: 3, held, failed });
    const targets = { db: { crash: counts(1, 2), pause: counts(2, 1), slow: counts(3, 0), clog: counts(0, 0) } };
    const componentReach = { db: ['crash', 'pause', 'slow', 'clog', 'loss'], users: ['load'] };
    const failure = finding('a', { targets: [{ component: 'db', family: 'crash' }] });
    const { overview } = searchReport(entryOf([failure], { verdicts, targets, checks: { c: {} } }, { componentReach }));
    expect(overview.checks.map(({ check, status, undecided }) => `${check} ${status} ${undecided}`)).toEqual([
      'a violated 1',
      'c undecided 10',
      'b held 3',
    ]);
    expect(overview.grid.map(({ cells }) => cells[0].state)).toEqual([
      'failed',
      'mixed',
      'held',
      'undecided',
      'untried',
      'excluded',
    ]);
  });
});
