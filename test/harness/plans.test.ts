/** The options of a search become its plan, and the names of its files. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { inPackage } from '../../harness/host/package-paths.ts';
import { nameOfOrders, nameOfRun } from '../../harness/pages/file-names.ts';
import { planInProcess } from '../../harness/search/in-process.ts';
import { lacksTargets, planAround, planOf, searchName } from '../../harness/search/plan-search.ts';
import { readSavedRepros } from '../../harness/search/saved-repros.ts';
import { shareOf, timeLeft } from '../../harness/search/search-plan.ts';
import { orderRules } from '../../sim/internal.ts';
import { defineActor, profileNamed, readParams, reproOf, run } from '../../sim/index.ts';
import { EXPERIMENTS } from '../../sim/world/clients/experiment.ts';
import { exerciseOf } from '../exercise/play.ts';
import { temporaryFolders } from '../support/folders.ts';
import { toyScenario } from '../support/toy-scenario.ts';

const newFolder = temporaryFolders('plans');
const ARGS = { seed: '1', bail: false, shard: '1/1', checkDeterminism: false, shrink: true, futures: 0 };
const loaded = (scenario = toyScenario, params = {}) => ({
  one: { scenario },
  params: readParams(scenario.params, params),
  limit: Infinity,
});
const plan = (args, ...rest) => planOf({ ...ARGS, ...args }, loaded(...rest));
const failing = (fields) => ({ ...reproOf(run(toyScenario, { params: { gap: '1s', limit: 2 } })), ...fields });

test.each([
  [{}, { schedules: 1_000, time: undefined, stopsEarly: true, countsEvents: true, followsCost: false }],
  [{ budget: 9 }, { stopsEarly: true, countsEvents: false, minimiseRuns: 9 }],
  [
    { schedules: 3, jobs: 8 },
    { schedules: 3, jobs: 3, stopsEarly: false, countsEvents: false },
  ],
  [{ time: '2s' }, { schedules: Infinity, time: 2_000, stopsEarly: false }],
  [{ strategy: 'systematic' }, { schedules: Infinity, strategy: 'systematic', stopsEarly: false }],
  [{ bail: true }, { schedules: 1_000, strategy: 'alternate', stopsEarly: false, hasExperiments: false }],
  [
    { shard: '2/2', jobs: 5 },
    { shard: { number: 2, of: 2 }, jobs: 5, stopsEarly: false },
  ],
  [{ shard: '3/3', schedules: 1 }, { jobs: 1 }],
])('the options %j plan %j', (args, expected) => {
  expect(plan(args)).toMatchObject(expected);
});

test.each([
  [{ schedules: 0 }, '--schedules'],
  [{ schedules: -1, isForTest: true }, 'assertHolds.schedules'],
  [{ shard: '0/2' }, '--shard'],
  [{ shard: '3/2' }, '--shard'],
  [{ shard: 'first' }, '--shard'],
  [{ profile: ['mixed', 'mixed'] }, '--profile'],
  [{ profile: ['mixed', 'none'] }, '--profile'],
])('the options %j are rejected as %s', (args, field) => {
  expect(() => plan(args)).toThrow(expect.objectContaining({ field }));
});

test('an exercise takes no option that chooses faults', () => {
  const exercise = exerciseOf(() => ({ use() {} }));
  expect(() => plan({ profile: ['mixed'] }, exercise)).toThrow(/--profile.*exercise/);
  expect(() => plan({ strategy: 'random' }, exercise)).toThrow(/--strategy.*exercise/);
  expect(plan({ profile: ['none'] }, exercise).profiles).toEqual(plan({}, exercise).profiles);
});

test('the shards share all schedules, and the exploration takes its time from the search', () => {
  expect([1, 2, 3, 4].map((number) => shareOf({ number, of: 4 }, 6))).toEqual([2, 2, 1, 1]);
  expect([{}, { time: 9 }, { time: 9, timeSpent: 4 }, { time: 9, timeSpent: 12 }].map(timeLeft)).toEqual([
    undefined,
    9,
    5,
    0,
  ]);
});

test('a search around repros has schedules for each, and stops at its first failure', () => {
  const from = ['a', 'b'].map((path) => ({ path, repro: failing() }));
  const around = (args) => planAround(from, { ...ARGS, ...args }, loaded());
  expect(around({})).toMatchObject({ schedules: 400, bail: true, hasExperiments: false, params: { limit: 2 } });
  expect([around({ time: '1s' }).schedules, around({ schedules: 2 }).schedules]).toEqual([Infinity, 2]);
  expect(() => around({ schedules: 1 })).toThrow(/at least 2/);
  expect(searchName(around({}))).toMatch(/^toy-1-from-/);
});

test('the repros of experiments need the same parameters, and a scenario with a load', () => {
  const proof = (path, params) => ({ path, repro: failing({ experiment: {}, ...(params && { params }) }) });
  expect(() => planAround([proof('a'), proof('b', { limit: 3 })], ARGS, loaded())).toThrow(/same parameters/);
  expect(() => planAround([proof('a')], ARGS, loaded())).toThrow(/no load/);
});

test('different searches write different files', () => {
  const plans = [
    plan({}),
    plan({ seed: 'a/b' }),
    plan({ seed: 'a b' }),
    plan({ profile: ['none'] }),
    plan({ strategy: 'random' }),
    plan({}, toyScenario, { gap: '1s' }),
  ];
  const names = plans.map(searchName);
  expect(names.map((name) => name.replace(/-[\da-f]{6}$/, '-#'))).toEqual(
    ['', 'a_b-#', 'a_b-#', 'none', 'random', 'gap_1s-#'].map((end, i) =>
      i === 1 || i === 2 ? `toy-${end}` : ['toy-1', end].filter(Boolean).join('-'),
    ),
  );
  expect(new Set(names).size).toBe(plans.length);
});

test('different order searches write different files, whatever their number of runs', () => {
  const nameOf = (kind, options, fields) =>
    nameOfOrders('toy', '1', { strategy: { kind, options }, rules: orderRules(), liveness: false, ...fields }, {});
  expect([nameOf('random', { runs: 5 }), nameOf('exhaustive', { prune: true })]).toEqual([
    'toy-1-random.orders',
    'toy-1-exhaustive.orders',
  ]);
  const others = [nameOf('random', {}), nameOf('random', {}, { faults: [] }), nameOf('random', {}, { liveness: true })];
  expect(new Set(others).size).toBe(3);
});

test('varied runs and the proofs of experiments do not overwrite the plain run or each other', () => {
  const result = { scenario: 'toy', seed: '1', params: {}, schedule: [] };
  const proofs = ['a', 'b'].map((experiment) => nameOfRun({ ...result, experiment }, false));
  expect(new Set(['toy-1', nameOfRun(result, true), ...proofs]).size).toBe(4);
  expect(nameOfRun(result, false)).toBe('toy-1');
});

function saved(files, given = {}, from = '.', { scenario = toyScenario, isForTest } = {}) {
  const folder = newFolder(Object.fromEntries(Object.entries(files).map(([name, one]) => [name, JSON.stringify(one)])));
  const notes = [];
  const args = { from: [join(folder, from)], out: folder, isForTest };
  const all = readSavedRepros(args, { scenario }, given, (line) => notes.push(line));
  return { names: all.map(({ path }) => path.slice(folder.length + 1)), repro: all[0].repro, notes };
}

test('a folder stands for its repros of failures of the scenario', () => {
  const repro = failing();
  const { names, notes } = saved({
    'b.repro.json': repro,
    'a.json': repro,
    '.hidden.repro.json': repro,
    'copy.txt': repro,
    'held.repro.json': { ...repro, status: 'held', violated: [] },
    'other.repro.json': { ...repro, scenario: 'other' },
    'search.json': { schemaVersion: 1, findings: [] },
    'package.json': {},
  });
  expect(names).toEqual(['a.json', 'b.repro.json']);
  expect(notes).toEqual([/1 repro .*: other$/, /a\.json · the total.*limit=2/, /b\.repro/].map(expect.stringMatching));
});

test.each([
  ['a missing file', () => ({}), 'a', /no such file/],
  ['an empty folder', () => ({}), '.', /a folder with a repro/],
  ['a damaged repro in a folder', () => ({ 'a.repro.json': {}, 'b.json': failing() }), '.', /a\.repro\.json/],
  ['a run that has held', () => ({ a: failing({ status: 'held', violated: [] }) }), 'a', /violated no check/],
  ['an unknown node', () => ({ a: failing({ schedule: [{ kind: 'crash', node: 'x', at: 1 }] }) }), 'a', /does not fit/],
])('%s is no start of a search', (_, files, from, message) => {
  expect(() => saved(files(), {}, from)).toThrow(message);
});

test('the parameters of the command override those of a repro', () => {
  const { repro, notes } = saved({ 'a.json': failing() }, { limit: 3 });
  expect([repro.params, notes.length]).toEqual([{ gap: 1e6, limit: 3, faulty: true }, 1]);
});

/** The toy scenario with further nodes, whose actor has these fields. */
const withNodes = (ids, fields) => ({
  ...toyScenario,
  build(context) {
    const actor = defineActor({ role: 'extra', init: () => ({}) });
    for (const id of ids) context.world.node(id, { actor: { ...actor, ...fields } });
    return toyScenario.build(context);
  },
});
const claiming = (profiles, limits) => ({ ...toyScenario, nemesis: { profiles, limits: () => limits } });
const programs = {
  ...loaded(withNodes(['p'], { process: {} })),
  one: { scenario: withNodes(['p'], { process: {} }), bundle: pathToFileURL(inPackage('dist/programs/index.js')).href },
};
const experimenting = loaded(withNodes(['load'], { [EXPERIMENTS]: () => undefined }));

test.each([
  [{}, { time: 300_000, schedules: 1_000, followsCost: true, minimiseRuns: 30 }],
  [{ schedules: 9 }, { time: undefined }],
  [{ strategy: 'systematic' }, { time: undefined }],
  [{ budget: 9 }, { followsCost: false }],
])('for programs, the options %j plan %j', (args, expected) => {
  expect(planOf({ ...ARGS, ...args }, programs)).toMatchObject(expected);
});

test.each([
  [
    { schedules: 0, jobs: 4 },
    { hasExperiments: true, schedules: 0, jobs: 4 },
  ],
  [{ strategy: 'alternate' }, { hasExperiments: true }],
  [{ strategy: 'random' }, { hasExperiments: false }],
  [{ profile: ['mixed'] }, { hasExperiments: false }],
])('with a load for experiments, the options %j plan %j', (args, expected) => {
  expect(planOf({ ...ARGS, ...args }, experimenting)).toMatchObject(expected);
});

test('repros of programs get few schedules, and those of experiments none', () => {
  const plain = { path: 'a', repro: failing() };
  const proof = { path: 'b', repro: failing({ experiment: {}, params: { limit: 3 } }) };
  const around = (from, args) => planAround(from, { ...ARGS, ...args }, experimenting);
  expect(planAround([plain], ARGS, programs).schedules).toBe(30);
  expect(around([plain, proof])).toMatchObject({ schedules: 200, hasExperiments: true, params: { limit: 3 } });
  expect(around([proof], { time: '1s' }).schedules).toBe(0);
  expect(() => around([proof], { schedules: 1 })).toThrow(/0 for repros/);
});

test('a scenario that claims no profile is searched without faults, which no other strategy can do', () => {
  expect(plan({}, claiming([])).profiles).toEqual([profileNamed('none')]);
  expect(searchName(plan({}, claiming([])))).toBe('toy-1');
  expect(() => plan({ strategy: 'random' }, claiming([]))).toThrow(expect.objectContaining({ field: '--profile' }));
});

test('known findings apply unless they are switched off', () => {
  const folder = newFolder({ 'orrery.known.yaml': '- { scenario: toy, check: c, reason: r }' });
  const one = { scenario: toyScenario, file: join(folder, 'a.ts') };
  const entriesOf = (known) => planOf({ ...ARGS, known }, { ...loaded(), one }).known?.entries.length;
  expect([undefined, true, false].map(entriesOf)).toEqual([1, 1, undefined]);
});

test.each([
  ['no fault reaches a node', {}, {}, true],
  ['a fault reaches a node', {}, { reach: { crash: ['a'], pause: [] } }, false],
  ['nodes are spared on purpose', {}, { restrictions: { sparedNodes: ['a'] } }, false],
  ['only experiments run', { schedules: 0 }, {}, false],
  ['repros choose the faults', { from: [] }, {}, false],
  ['the workload is searched', { one: { scenario: { needs: { search: 'workload' } } } }, {}, false],
  ['no faults are wanted', { profiles: [profileNamed('none')] }, {}, false],
  ['a strategy needs faults', { profiles: [profileNamed('none')], strategy: 'random' }, {}, true],
])('whether a search lacks targets if %s', (_, fields, subject, expected) => {
  expect(lacksTargets({ ...plan({}), ...fields }, { reach: { crash: [] }, ...subject })).toBe(expected);
});

test('a search in a test rejects programs, a profile without targets and an unwritable folder before it runs', () => {
  const out = newFolder({ file: '' });
  const planning = (scenario, args) => () => planInProcess(scenario, { params: {}, out, ...args });
  const rejecting = (field) => expect.objectContaining({ field });
  expect(planning(programs.one.scenario)).toThrow(rejecting('assertHolds: scenario'));
  const exempt = claiming(['crashes'], { roles: { server: [], client: [] } });
  expect(planning(exempt)).toThrow(rejecting('assertHolds.profile'));
  expect(planning(toyScenario, { out: join(out, 'file') })).toThrow(rejecting('assertHolds.out'));
  const usual = { hasAsyncNodes: false, bail: true, needsDigests: false, minimiseRuns: 300, policy: { strict: false } };
  expect(planning(toyScenario)()).toMatchObject(usual);
});

test('the faults of a repro move to the first instance of a component that has several now', () => {
  const schedule = [
    { kind: 'crash', node: 'api', at: '1s' },
    { kind: 'crash', node: 'server', at: '2s' },
    { kind: 'loss', from: ['api'], to: ['server'], probability: 1, messages: [['api', 'server', 1]], at: '3s' },
  ];
  const scenario = withNodes(['api.1', 'api.2', 'server.1']);
  const { repro, notes } = saved({ a: failing({ schedule }) }, {}, 'a', { scenario });
  expect(repro.schedule).toMatchObject([
    { node: 'api.1' },
    { node: 'server' },
    { from: ['api.1'], messages: [['api.1', 'server', 1]] },
  ]);
  expect(notes.filter((note) => note.includes('api.1'))).toHaveLength(1);
});

test('a repro of a finding keeps only the parameters that were set for its search', () => {
  const { repro } = saved({ 'a.json': failing({ finding: { check: 'c', params: ['limit'] } }) });
  expect(repro.params).toEqual(readParams(toyScenario.params, { limit: 2 }));
});

test('the repro of an order is no start of a fault search, and only a command is advised of a flag', () => {
  const director = { rules: orderRules({}), choose: () => 0 };
  const a = reproOf(run(toyScenario, { params: { gap: '1s', limit: 2, faulty: false }, director }));
  expect(() => saved({ a }, {}, 'a')).toThrow(/fault search.*--order/);
  expect(() => saved({ a }, {}, 'a', { isForTest: true })).toThrow(/fault search(?!.*--order)/);
});
