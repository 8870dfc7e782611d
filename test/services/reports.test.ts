import { beforeAll, describe, expect, test } from '@jest/globals';
import { finalState, reportRead } from '../../sim/check/final-state.ts';
import { reportRequest } from '../../programs/hosting/requests.ts';
import { htmlReport, runWarnings, searchText, summariseRun, textReport } from '../../reports/index.ts';
import { headline } from '../../explain/facts/headline.ts';
import { mapWithServices } from '../../reports/services/service-map.ts';
import {
  always,
  defineActor,
  defineScenario,
  holds,
  pause,
  profileNamed,
  run,
  SIMULATION_GAP,
} from '../../sim/internal.ts';
import { explore, minimise } from '../../sim/search/index.ts';
import { mergeReasons } from '../../sim/search/coverage/undecided-reasons.ts';
import { violationKind } from '../../sim/search/trials/violation-kind.ts';
import { simulate } from '../programs/simulate.ts';

const ledger = (name, options) => simulate('test/services/reports', `ledger.ts#${name}`, options);
const listed = (result, summary = false) => textReport([{ result, replayCommand: 'replay' }], { summary });
const occurrences = (text, part) => text.split(part).length - 1;

describe('a run with a service', () => {
  let plain;
  let recorded;
  beforeAll(async () => {
    plain = await ledger('twice');
    recorded = await ledger('twice', { record: true });
  });

  test('has decoded requests only if it is recorded, and the same digest and metrics', () => {
    expect(plain.serviceRequests).toBeUndefined();
    expect([recorded.digest, recorded.metrics]).toEqual([plain.digest, plain.metrics]);
    const { requests } = recorded.serviceRequests;
    const [first, second, third] = requests.filter(({ text }) => text === 'lock');
    expect(second.waits).toEqual([
      { at: second.at, until: second.endedAt, reason: 'a row lock', isLock: true, holders: [first.session] },
    ]);
    expect([third.endedAt, third.waits[0].holders]).toEqual([undefined, [second.session]]);
    expect(Math.max(...requests.map(({ text }) => text.length))).toBe(1_000);
    expect(recorded.trace.strings[recorded.trace.label[first.row - 1]]).toBe(`${first.session} lock`);
  });

  test('summarises it without counting long polls as latency, and warns about an unused one', () => {
    const { services, components } = summariseRun(plain);
    expect(services).toMatchObject([
      { name: 'db', product: 'ledger', requests: 11, errorResponses: 2, unanswered: 1 },
      { name: 's3', requests: 0 },
    ]);
    expect(services[0].lockWaits).toMatchObject({ count: 2, unfinished: 1, totalUs: services[0].latency.maxUs });
    expect(components.map(({ name }) => name)).toEqual(['app']);
    expect(runWarnings(plain)).toMatchObject([{ code: 'no-traffic', subject: 's3' }]);
  });

  test('shows requests on the map, where error responses are not failures', () => {
    const { parts, links } = mapWithServices(recorded);
    expect(parts.map(({ name, role }) => `${name} ${role}`)).toEqual(['db ledger', 's3 ledger', 'app program']);
    const total = (values) => values.reduce((a, b) => a + b);
    expect(links.map(({ unit, sent, bad }) => [unit, total(sent), total(bad)])).toEqual([['requests', 11, 0]]);
  });

  test('explains offending rows with the write that arrived twice', () => {
    expect(plain.verdicts[0].witness.facts).toEqual({ rows: [{ order_id: 2, n: '2' }], rowCount: 1 });
    const text = listed(recorded);
    expect(occurrences(text, 'charge order:2')).toBe(2);
    expect(text).not.toContain('order:12');
    expect(text).toContain('Ledger 1.2');
  });

  test('adds the assets for services only to its own report', () => {
    const options = { assets: { script: '1', style: '', services: { script: 'EXTRA', style: '' } }, replayCommand: '' };
    expect(htmlReport(recorded, options)).toContain('EXTRA');
    expect(htmlReport(run(scenarioWith([]), { seed: '1' }), options)).not.toContain('EXTRA');
  });

  test.each([true, false])('states the reason of a gap once (summary: %s)', async (summary) => {
    const result = await ledger('gap');
    expect([result.status, headline(result).verdict.gap]).toEqual(['undecided', 'VACUUM is not implemented']);
    expect(occurrences(listed(result, summary), 'VACUUM is not implemented')).toBe(1);
  });
});

/** A scenario without programs. Its only node runs `spec`. */
const scenarioWith = (checks, spec = {}, extra = {}) =>
  defineScenario({
    name: 'final',
    question: 'Is the final state right?',
    duration: '2s',
    build: ({ world }) => ({
      db: world.node('db', { actor: { ...defineActor({ role: 'db', init: () => ({}), ...spec }), ...extra } }),
    }),
    checks: () => checks,
    expect: holds(),
  });

test('the log of requests is bounded, and drops errors last', () => {
  const start = (_state, ctx) => {
    for (let i = 0; i < 9_000; i++) reportRequest(ctx, 'a', () => `${i}`.padEnd(2_000)).ends(() => '', i === 0);
  };
  const { requests, omitted } = run(scenarioWith([], { start }), { seed: '1', record: { maxRows: 0 } }).serviceRequests;
  expect([requests.length + omitted, requests[0].isError, parseInt(requests.at(-1).text)]).toEqual([
    9_000,
    true,
    8_999,
  ]);
  expect(requests.length).toBeLessThanOrEqual(8_000);
});

describe('finalState', () => {
  const checked = (predicate, options) => run(scenarioWith([finalState('c', predicate)]), { seed: '1', ...options });

  test('holds for an empty list of rows, unless there was no data', () => {
    expect(checked(() => []).status).toBe('held');
    expect(checked(() => (reportRead('nothing was written'), [])).status).toBe('undecided');
    expect(() => checked(async () => [])).toThrow('remove async');
  });

  test('lists plain values without a column name', () => {
    expect(checked(() => ['d10', 'd11']).verdicts[0].message).toMatch(/: "d10", "d11"$/);
  });

  test('counts different rows as the same kind of violation, unless the check names one', () => {
    const kindOf = (answer) =>
      violationKind(
        checked(() => answer),
        'c',
      );
    expect(new Set([[{ name: 'ann' }], ['bob', 'eve'], 'zoe is missing'].map(kindOf)).size).toBe(1);
    expect(kindOf({ sentence: 'lost', facts: { kind: 'lost' } })).toBe('lost');
  });

  test('ignores a long log that a message quotes, but not a short reason', () => {
    const kindOf = (message) => violationKind(run(scenarioWith([always('c', () => message)]), { seed: '1' }), 'c');
    const [first, second] = ['connection reset | ', 'timed out | '].map((line) => line.repeat(30));
    expect(kindOf(`exited: ${first}`)).toBe(kindOf(`exited: ${second}`));
    expect(kindOf(`exited: ${first}`)).not.toBe(kindOf(`hangs: ${first}`));
    expect(kindOf('order: lost')).not.toBe(kindOf('order: duplicated'));
  });

  test('is not shrunk by withholding operations, which would violate it without any fault', () => {
    const send = (_state, ctx) => void ctx.completed(ctx.invoked({ f: 'add' }), 'ok');
    const spec = { start: (_state, ctx) => ctx.setTimer('send', '1s'), timers: { send } };
    const check = finalState('c', ({ operations }) => operations[0]?.invokedAt === 1_000_000);
    const faults = [{ ...pause({ node: 'db', at: '900ms', for: '300ms' }), id: 'F1' }];
    const { trial } = minimise(scenarioWith([check], spec), { seed: '1', params: {}, faults }, { property: 'c' });
    expect([trial.limited, trial.faults.length]).toEqual([undefined, 1]);
  });

  test('gives no warning about recovery if there are no clients', () => {
    expect(checked(() => true, { faults: [pause({ node: 'db', at: '1s', for: '900ms' })] }).diagnostics).toEqual([]);
  });
});

describe('a search without verdicts', () => {
  const searched = (predicate, extra) => {
    const options = { seed: '1', profile: profileNamed('pauses'), strategy: 'random' as const, count: 3 };
    const events = explore(scenarioWith([finalState('c', predicate)], {}, extra), options);
    let step = events.next();
    while (!step.done) step = events.next();
    return { summary: step.value, text: searchText({ summary: step.value, findings: [] }) };
  };

  test('states a gap once, even if a check throws because of it', () => {
    const gap = { [SIMULATION_GAP]: () => ({ at: 5, reason: 'no VACUUM' }) };
    const { summary, text } = searched(() => JSON.parse('{'), gap);
    expect(summary).toMatchObject({ undecided: 3, held: 0, broke: 0, findings: [] });
    expect(summary.coverage.reasons).toMatchObject([
      { code: 'simulation-gap', text: 'no VACUUM', runs: 3, isGap: true },
    ]);
    expect(occurrences(text, 'no VACUUM')).toBe(1);
  });

  test('says why checks were not evaluated', () => {
    expect(searched(() => (reportRead('db is empty'), true)).text).toContain('in 3 schedules: db is empty');
  });

  test('merges reasons that differ in their numbers, in any order', () => {
    const reasons = Array.from({ length: 200 }, (_, i) => ({ text: `${'x'.repeat(i % 50)} at ${i}ms`, runs: 1 }));
    const oneByOne = (all) => all.reduce((merged, reason) => mergeReasons([...merged, reason]), []);
    expect(oneByOne(reasons.toReversed())).toEqual(mergeReasons(reasons));
    expect(oneByOne(reasons).map(({ runs }) => runs)).toEqual(Array(32).fill(4));
  });
});
