import { expect, test } from '@jest/globals';
import { Comparison } from '../../programs/differential/outcomes.ts';
import { aimed } from '../../programs/differential/scripts.ts';
import { checkSettingsFrom } from '../../programs/checks/options.ts';
import { accepts, entriesFor } from '../../sim/search/known/known-suspects.ts';
import { EXPERIMENT_CHECKS } from '../../sim/world/clients/experiment.ts';
import { FOLDER, search, sequences } from './experiments/applications.ts';
import { expectSameVerdicts } from './experiments/renaming.ts';
import { simulate } from './simulate.ts';

const run = (setup, experiment) => simulate(FOLDER, `setups.ts#${setup}`, { experiment });

const suspectOf = async (oracle, route) =>
  (await search('broken')).failures.find((one) => one.oracle === oracle && one.route === route);
const evidenceOf = ({ verdicts }) => verdicts[0].witness.facts.experiment;

const sitesOf = ({ failures }) =>
  [...new Map(failures.toReversed().map(({ site, oracle, route }) => [site, `${oracle} ${route}`])).values()].sort();

test('each bug is one suspect cause @slow @long', async () => {
  expect(sitesOf(await search('broken'))).toEqual([
    'cache PUT /rooms/{room}',
    'cache PUT /rooms/{room}',
    'cache PUT /teams/{id}',
    'fault POST /fines',
    'fault POST /rooms/{id}/chairs',
    'fault PUT /name',
    'race POST /badges',
    'race POST /fines',
    'race POST /loans/{id}/approval',
    'race POST /rewards',
    'race POST /rooms/{id}/key',
    'race POST /rooms/{id}/places',
    'race POST /spendings',
    'race POST /teams/{id}/players',
  ]);
}, 480_000);

test('the corrected version has warnings, each with its rule, and fails only where a rule merely guesses @slow @long', async () => {
  const { failures, suspects, tested } = await search('fixed');
  expect(sitesOf({ failures })).toEqual(['fault PUT /name']);
  expect(tested).toEqual(expect.arrayContaining(['POST /rewards', 'POST /fines', 'PUT /name']));
  const harmless = suspects.filter(({ isHarmless }) => isHarmless);
  const rules = harmless.flatMap(({ message }) => /\[(.*)\]\)$/.exec(message)[1].split(', '));
  expect(rules).toEqual(
    expect.arrayContaining(['short-expiry', 'log-table', 'timestamp', 'retry-completes', 'event-log', 'attempt-count']),
  );
}, 480_000);

test('experiments follow the effects of requests, and two races of a handler are two causes @slow @long', async () => {
  expect(sitesOf(await search('brokenDepot'))).toEqual([
    ...['hires', 'inspections', 'sales', 'tills'].map((name) => `fault POST /${name}`),
    'race GET /rebates',
    ...['crates/{id}/goods', 'docks', 'drivers', 'funds', 'permits', 'scales', 'tills', 'tills'].map(
      (name) => `race POST /${name}`,
    ),
  ]);
}, 480_000);

test('a compensated request is a warning, and the rows of a periodic job are listed @slow @long', async () => {
  const { failures, suspects, survey, tested } = await search('fixedDepot');
  expect(failures.map(({ message }) => message)).toEqual([]);
  expect(tested.toSorted()).toEqual(survey.writes.toSorted());
  expect(suspects).toContainEqual(expect.objectContaining({ route: 'POST /hires', code: 'recorded-failure' }));
  expect(survey.untested).toContainEqual(expect.objectContaining({ subject: 'funds.cents', isData: true }));
}, 480_000);

test('the accept line for a job names its route, and an entry of 0.5.0 for the whole worker still matches @slow @long', async () => {
  const suspect = await suspectOf('fault', 'POST /fines');
  const [entry] = entriesFor([suspect]);
  expect(entry.violation).toContain('POST /fines');
  expect(accepts({ check: entry.check, violation: 'collector repeats its effect on POST /debits' }, suspect)).toBe(
    true,
  );
}, 480_000);

test('only bookkeeping is offered for the setting ignore @slow @long', async () => {
  const { suspects } = await search('brokenDepot');
  expect(new Set(suspects.flatMap(({ ignore }) => ignore))).toEqual(new Set(['scales:busy']));
}, 480_000);

// The validation suite renames both versions of each application, several times.
test.each(['fixedDepot', 'brokenDepot'])(
  'the setup %s has the same verdicts under other names @slow @long',
  (setup) => expectSameVerdicts(setup, { seed: 1, numRuns: 1 }),
  480_000,
);

test('a proof whose call has moved is undecided while the bug remains @slow @long', async () => {
  const { proof } = (await search('brokenDepot')).failures.find(({ route }) => route === 'POST /docks');
  const { case: one, baseline } = proof.plan;
  const moved = {
    case: { ...one, action: 'hold' },
    baseline: { ...baseline, trace: 0 },
  };
  const stale = { ...proof, plan: { ...proof.plan, ...moved } };
  expect((await run('brokenDepot', stale)).status).toBe('undecided');
  expect((await run('fixedDepot', stale)).status).toBe('held');
}, 480_000);

test("a route that depends on a program's memory is named and has no verdict @slow @long", async () => {
  const { survey, tested, suspects } = await search('broken');
  expect(survey.untested.map(({ subject }) => subject)).toContain('POST /tickets');
  expect([...tested, ...suspects.map(({ route }) => route)]).not.toContain('POST /tickets');
}, 480_000);

test('a proof shows the cell, and holds once the bug is fixed @slow @long', async () => {
  const { proof } = await suspectOf('race', 'POST /rewards');
  const result = await run('broken', proof);
  expect(result.verdicts).toMatchObject([{ check: EXPERIMENT_CHECKS.race, status: 'violated' }]);
  expect(evidenceOf(result)).toMatchObject({
    cells: [{ table: 'members', column: 'points', actual: '45', expected: ['50'] }],
    staleRead: { name: 'SELECT FROM members' },
    staleWrite: { name: 'UPDATE members' },
  });
  expect(result.operations.filter(({ endpoint }) => endpoint === 'POST /rewards')).toHaveLength(2);
  expect((await run('fixed', proof)).status).toBe('held');
  expect((await run('ignoring', proof)).status).toBe('held');
}, 480_000);

test('a proof of a repeated call counts the calls, and one whose step is gone is undecided @slow @long', async () => {
  const { proof } = await suspectOf('fault', 'POST /fines');
  expect(evidenceOf(await run('broken', proof)).cells).toMatchObject([
    { table: 'POST /debits', actual: expect.stringMatching(/^2/) },
  ]);
  const { case: one } = proof.plan;
  const moved = { ...proof, plan: { ...proof.plan, case: { ...one, at: { ...one.at, nth: 9 } } } };
  expect((await run('broken', moved)).status).toBe('undecided');
}, 480_000);

test('checks that are turned off get no batch, and programs without a service get no verdict @slow', async () => {
  const survey = async (setup) =>
    (await run(setup, { stage: 'survey', plan: { sequences: sequences.slice(0, 1) } })).experimented;
  expect(new Set((await survey('ignoring')).batches.map(({ oracle }) => oracle))).toEqual(new Set(['race']));
  expect(await survey('stateless')).toMatchObject({
    batches: [],
    untested: expect.arrayContaining([expect.anything()]),
  });
}, 120_000);

test('a request is aimed at the latest of the resources that another has prepared', () => {
  const create = (name) => ({ request: 'POST /rooms', capture: { [name]: 'id' } });
  const x = { route: 'x', setup: [create('old'), create('room')], step: { request: 'PUT /rooms/{{room}}' } };
  const { setup, b } = aimed(x, { route: 'y', setup: [create('room')], step: { request: 'GET /rooms/{{room}}' } });
  const name = /\{\{(.*)\}\}/.exec(b.request)[1];
  expect(setup.map(({ capture }) => name in capture)).toEqual([false, true]);
});

const START = Date.parse('2030-01-01T00:00:00Z');
const inserted = (second, ...rows) => ({
  dates: [START + second * 1000, START + second * 1000 + 100],
  changes: rows.map((after) => ({ kind: 'tables', table: 't', after })),
});
const inDays = (second, days) => new Date(START + second * 1000 + days * 86_400_000).toISOString();

test('generated values are masked, but not their absence, their distance in time, or other columns', () => {
  const row = (second, more) => ({ id: second, token: `t${second}`, until: inDays(second, 30), total: 5, ...more });
  const comparison = new Comparison(() => false);
  const reference = inserted(1, row(1));
  comparison.learn(reference, inserted(9, row(9)));
  const matches = (more) => comparison.matches(inserted(500, row(500, more)), [reference]);
  expect(matches({})).toBe(true);
  expect([{ token: null }, { until: inDays(500, 60) }, { total: 6 }].map(matches)).toEqual([false, false, false]);
  expect(comparison.matches(inserted(500, row(500), row(501)), [reference])).toBe(false);
});

test('a deadline is compared to the second, unless it has jitter', () => {
  const due = (second, delay) => inserted(second, { due: inDays(second + delay + 0.001, 0) });
  const matchesAfter = (repeated) => {
    const comparison = new Comparison(() => false);
    comparison.learn(due(1, 600), due(9, repeated));
    return [600, 630].map((delay) => comparison.matches(due(500, delay), [due(1, 600)]));
  };
  expect(matchesAfter(600)).toEqual([true, false]);
  expect(matchesAfter(660)).toEqual([true, true]);
});

test('a time of the preparation is the same in early and late executions, and after rounding to milliseconds', () => {
  const comparison = new Comparison(() => false);
  const copy = { since: '2030-01-01T00:00:00.500123Z' };
  expect(comparison.matches(inserted(90, copy), [inserted(1, copy)])).toBe(true);
  const saved = (since) => ({
    ...inserted(9),
    changes: [{ kind: 'tables', table: 't', before: copy, after: { since } }],
  });
  expect(comparison.factsOf(saved('2030-01-01T00:00:00.5Z'))).toEqual([]);
  expect(comparison.factsOf(saved('2030-01-01T00:00:00.501Z'))).toHaveLength(1);
});

test('a table that differs between repetitions is left out, and named', () => {
  const comparison = new Comparison(() => false);
  comparison.learn(inserted(1, { a: 1 }), inserted(2));
  expect([...comparison.unstable]).toEqual(['t']);
});

test.each(['audit', [''], [3]])('ignore: %j is rejected', (ignore) => {
  expect(() => checkSettingsFrom({ ignore })).toThrow(/ignore/);
});
