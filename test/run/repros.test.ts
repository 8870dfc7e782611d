import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { run } from '../../sim/index.ts';
import { parseRepro, replay, violationChanges } from '../../sim/run/replay.ts';
import { replayOptionsOf, reproOf } from '../../sim/run/repro.ts';
import { matchesRoute } from '../../sim/run/session-summary.ts';
import { finalCheck, idle, scenarioOf } from './ticking.ts';

const checkWith = (status, i) => ({ ...finalCheck(`c${i}`, () => status), needsFaults: status === 'skipped' });
const withStatuses = (statuses) => scenarioOf({ a: idle() }, { checks: () => statuses.split(' ').map(checkWith) });
const passing = withStatuses('held');
const passed = run(passing);

test.each([
  ['held', 'undecided', 'undecided now'],
  ['held', 'violated', 'another failure'],
  ['undecided', 'held', 'passes now'],
  ['undecided', 'undecided', 'identical'],
  ['violated', 'undecided', 'undecided now'],
  ['violated held', 'violated violated', 'another failure'],
  ['violated held', 'held violated', 'another failure'],
  ['violated violated', 'violated held', 'another failure'],
  ['violated skipped', 'held skipped', 'passes now'],
  ['held skipped', 'held skipped', 'identical'],
  ['held skipped', 'undecided skipped', 'undecided now'],
  ['held undecided', 'held skipped', 'identical'],
  ['held violated', 'held skipped', 'identical'],
  ['undecided violated', 'undecided skipped', 'identical'],
])('checks that were [%s] and are now [%s] replay as: %s', (before, now, outcome) => {
  expect(replay(withStatuses(now), reproOf(run(withStatuses(before)))).outcome).toBe(outcome);
});

test('a replay names the violated checks that remain, are gone and are new', () => {
  const repro = reproOf(run(withStatuses('violated violated held held')));
  const changes = violationChanges(run(withStatuses('violated held violated held')), repro);
  expect(changes).toEqual({ remaining: ['c0'], gone: ['c1'], added: ['c2'] });
});

test('a stored repro restores every option of its run', async () => {
  const some = (fields) => fc.subarray(Object.entries(fields)).map(Object.fromEntries);
  const anyOptions = some({
    noise: 'nominal',
    owedFrom: 5,
    sequences: [{ load: 'users', route: 'GET /', steps: [], from: 0, until: 1 }],
    experiment: { stage: 'batch', plan: { size: 1 } },
  });
  const anyLimits = some({ before: 0, perClient: { a: 0 }, keepsJobs: true });
  const property = fc.property(anyOptions, anyLimits, (options, operations) => {
    const stored = JSON.stringify(reproOf(run(passing, { ...options, operations })));
    expect(replayOptionsOf(parseRepro(JSON.parse(stored)))).toEqual({ ...options, operations });
  });
  await fc.assert(property, { numRuns: 30 });
});

test('a repro records its source and the inputs of its run', () => {
  const result = run(scenarioOf({ a: idle() }, { prepare: (world) => world.uses.set('Node', '22') }));
  const source = { file: '../a.ts', given: 'a.ts', code: 'abc' };
  expect(reproOf(result, source)).toMatchObject({ ...source, uses: { Node: '22' } });
});

test('only a failure of programs under faults records the effective faults and the successful routes', () => {
  const failed = {
    ...passed,
    status: 'violated',
    uses: { Node: '22' },
    faults: [0, 1].map((effects) => ({ id: `F${effects}`, effects })),
    sessions: [{ routes: [0, 1].map((succeeded) => ({ route: `GET /${succeeded}`, succeeded })) }],
  };
  expect(reproOf(failed).exercised).toEqual({ faults: ['F1'], routes: ['GET /1'] });
  for (const change of [{ status: 'held' }, { uses: undefined }, { experiment: { stage: 'proof', plan: {} } }])
    expect(reproOf({ ...failed, ...change })).not.toHaveProperty('exercised');
});

test.each([
  ['PUT /api/items/{item}/tags/{tag}', true],
  ['PUT /items/{a}/tags/{b} at shop', true],
  ['GET /items/{a}/tags/{b}', false],
  ['PUT /lineitems/{a}/tags/{b}', false],
  ['PUT /items/{a}/notes/{b}', false],
  ['PUT /items/{a}/tags/{b}/name', false],
  ['PUT /tags/{b}', false],
])('%s is the recorded route: %p', (sent, expected) => {
  expect(matchesRoute(sent, 'PUT /items/{a}/tags/{b} at shop')).toBe(expected);
});
