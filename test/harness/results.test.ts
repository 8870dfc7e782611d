/** The files that a search writes, and how they are read, moved and merged. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { DivergenceWatch } from '../../harness/search/divergence-watch.ts';
import { planInProcess, searchInProcess } from '../../harness/search/in-process.ts';
import { failureKey, ResultFiles, runCommand } from '../../harness/search/result-files.ts';
import { MAX_WARNINGS, RunObserver } from '../../harness/search/run-observer.ts';
import {
  mergeSearchFiles,
  movedSearchFile,
  nameIn,
  parseSearchFile,
  withRepros,
} from '../../harness/search/search-file.ts';
import { entryOf, searchFileOf, withReportRuns } from '../../harness/search/search-results.ts';
import { failuresIn, groupFailures, joinedRecords } from '../../harness/search/shard-record.ts';
import { defineActor, profileNamed, run, SearchSpace } from '../../sim/index.ts';
import { withWorld } from '../../sim/run/with-world.ts';
import { beforeFirst } from '../support/before-first.ts';
import { temporaryFolders } from '../support/folders.ts';
import { toyScenario } from '../support/toy-scenario.ts';

const newFolder = temporaryFolders('results');
const one = { scenario: toyScenario };
const RECORD = { minimiseRuns: 1, futures: 0, failures: [], examined: [] };
let plan, entry, file, finding;

beforeFirst(() => {
  plan = planInProcess(toyScenario, { seed: '1', schedules: 5, params: { gap: '1s', limit: '2' }, out: newFolder() });
  entry = searchInProcess(plan, (path) => `replay ${basename(path)}`);
  const name = readdirSync(plan.out).find((other) => other.endsWith('.search.json'));
  file = JSON.parse(readFileSync(join(plan.out, name), 'utf8'));
  [finding] = file.findings;
});

const shard = (number, of, fields) => ({ ...file, parts: [{ number, of, planned: 3 }], ...fields });
/** A file with a finding in each place that can have one. */
const withFindings = (given) => ({
  ...file,
  findings: [given],
  experiments: { warnings: [given] },
  record: { ...RECORD, examined: [{ finding: given }, {}], experiments: { runs: { a: { finding: given }, b: {} } } },
});

test('a search in a test stops at its first failure, and writes its repro and its reports', () => {
  const ends = readdirSync(plan.out).map((name) => name.replace(file.name, '').replace(/_[\d-]+/, '_N'));
  expect(new Set(ends)).toEqual(
    new Set([
      ...['.search', '_N'].flatMap((stem) => ['html', 'json', 'md'].map((extension) => `${stem}.${extension}`)),
      '_N.repro.json',
      'last.repro.json',
    ]),
  );
  expect(entry).toMatchObject({
    isForTest: true,
    isCompose: false,
    changed: { gap: '1s', limit: '2' },
    extent: { planned: 5, interrupted: false, shards: 1, of: 1 },
    policy: { strict: false },
  });
  expect(entry.findings[0].replayCommand).toBe(`replay ${file.name}_${finding.index}.repro.json`);
  expect([parseSearchFile(file, 'file').schedules, file.notReproduced]).toEqual([finding.index + 1, []]);
});

test.each([
  [{ seed: undefined }, /file: seed/],
  [{ seed: '' }, /file: seed.*non-empty/s],
  [{ question: 1 }, /file: question.*a string/s],
  [{ isExercise: false }, /file: isExercise.*true/s],
  [{ parts: [{ number: 0, of: 1 }] }, /parts\.0.*i\/n/s],
  [{ parts: [{ number: 2, of: 1 }] }, /parts\.0.*i\/n/s],
  [{ parts: [2, 3].map((of) => ({ number: of, of })) }, /parts\.1.*count of 2/s],
  [{ parts: [2, 2].map((of) => ({ number: 1, of })) }, /parts\.1.*only once/s],
])('a search file with %j is rejected', (fields, message) => {
  expect(() => parseSearchFile({ ...file, ...fields }, 'file')).toThrow(message);
});

test('a missing field, a file that is no object and a damaged repro are named', () => {
  const { seed: _, ...rest } = file;
  const damaged = { ...finding, repro: { ...finding.repro, seed: 1 } };
  const examined = [{ index: 0, property: 'p', runs: 1, finding: damaged }];
  expect(() => parseSearchFile(rest, 'file')).toThrow(/seed.*required/s);
  expect(() => parseSearchFile({ ...file, coverage: 7 }, 'file')).toThrow(/coverage.*an object/s);
  expect(() => parseSearchFile(7, 'file')).toThrow(expect.objectContaining({ field: 'file', value: 7 }));
  expect(() => parseSearchFile({ ...file, findings: [damaged] }, 'file')).toThrow(/findings\.0\.repro/);
  expect(() => parseSearchFile({ ...file, record: { ...RECORD, examined } }, 'file')).toThrow(
    /examined\.0\.finding\.repro/,
  );
  const experiments = { executions: 0, tested: [], untested: [], harmless: [], warnings: [finding, damaged] };
  expect(() => parseSearchFile({ ...file, experiments }, 'file')).toThrow(/warnings\.1\.repro/);
  const log = { runs: { a: {}, b: { finding: damaged } }, uses: {} };
  expect(() => parseSearchFile({ ...file, record: { ...RECORD, experiments: log } }, 'file')).toThrow(/runs\.b\./);
});

test('a moved search file points to its scenario from every repro', () => {
  const at = (path) => ({ ...withFindings({ ...finding, repro: { ...finding.repro, file: path } }), file: path });
  expect(movedSearchFile(at('../a.ts'), 'out', 'out/merged')).toStrictEqual(at('../../a.ts'));
  const { repro: _, ...bare } = finding;
  for (const other of [withFindings(bare), { ...file, findings: [], record: RECORD }])
    expect(withRepros(other, () => 'changed')).toStrictEqual(other);
});

test('merged shards add up, and keep their record only if both have one', () => {
  const checked = (index) => ({ checked: 2, diverged: [{ index }] });
  const second = shard(2, 3, { unexamined: 1, determinism: checked(7), file: 'a.ts', given: './a.ts', record: RECORD });
  const first = shard(1, 3, { unexamined: 2, determinism: checked(3), findings: [], record: RECORD });
  const merged = mergeSearchFiles(second, first);
  expect(merged).toMatchObject({
    parts: [{ number: 1 }, { number: 2 }],
    unexamined: 3,
    determinism: { checked: 4, diverged: [{ index: 3 }, { index: 7 }] },
    file: 'a.ts',
    given: './a.ts',
    record: RECORD,
  });
  expect(entryOf(merged, one, [], [])).toMatchObject({ extent: { planned: 6, shards: 2, of: 3 }, determinism: {} });
  const plain = mergeSearchFiles(shard(1, 2, { record: RECORD }), shard(2, 2));
  expect(['record', 'determinism', 'file', 'given'].filter((field) => field in plain)).toEqual([]);
  expect(() => mergeSearchFiles(shard(1, 2), shard(2, 3))).toThrow(/count of 2/);
  expect(() => mergeSearchFiles(shard(1, 2), shard(1, 2))).toThrow(/only once/);
});

test('merged records keep the failures and the investigations of both', () => {
  const [a, b] = [1, 2].map((index) => ({ ...RECORD, failures: [{ indices: `${index}` }], examined: [{ index }] }));
  expect(joinedRecords(a, b)).toMatchObject({
    failures: [{ indices: '1' }, { indices: '2' }],
    examined: [{ index: 1 }, { index: 2 }],
  });
});

test('merged records keep the code that knows its baseline', () => {
  const full = { baseline: {} };
  const partial = { engine: 'e' };
  const pairs = [[full, partial], [partial, full], [partial], [undefined, partial]];
  const codes = pairs.map(([a, b]) => joinedRecords({ ...RECORD, code: a }, { ...RECORD, code: b }).code);
  expect(codes).toEqual([full, full, partial, partial]);
});

test.each([
  [{}, {}, { planned: 5 }],
  [{ isOver: false }, {}, { planned: 5, interrupted: true }],
  [{ isExhausted: true }, {}, {}],
  [{}, { schedules: Infinity }, {}],
])('the end %j of the plan %j is recorded as %j', (end, fields, part) => {
  const written = searchFileOf({ summary: file, isOver: true, unexamined: 0, ...end }, { ...plan, ...fields }, '.');
  expect(written.parts).toStrictEqual([{ number: 1, of: 1, ...part }]);
  expect(entryOf(written, one, [], []).extent).toStrictEqual({ interrupted: false, shards: 1, of: 1, ...part });
});

test('a finding that its report could not repeat counts as not reproduced', () => {
  const findings = [3, 4].map((index) => ({ finding: { index }, hasDiverged: index === 4 }));
  expect(withReportRuns(file, findings).notReproduced).toEqual([4]);
});

test('a replaced example loses its files, unless its path has been printed', () => {
  const folder = newFolder();
  const files = new ResultFiles(join(folder, 's.json'), one);
  const search = (...indices) => ({ ...file, name: 's', findings: indices.map((index) => ({ ...finding, index })) });
  const after = (next) => (files.write(next), readdirSync(folder).sort().join(' '));
  files.announce(search(1).findings[0], search());
  expect(readdirSync(folder).sort()).toEqual(['last.repro.json', 's_1.repro.json']);
  expect([search(2), search(3), search(2)].map(after)).toEqual(
    [2, 3, 2].map((index) => `last.repro.json s.json s_1.repro.json s_${index}.repro.json`),
  );
});

test('two checks that fail in one run get different files, whose names stay', () => {
  const files = new ResultFiles(join(newFolder(), 's.json'), one);
  const [a, b, c] = ['a', 'b', 'c'].map((property) => ({ ...finding, index: 0, property }));
  expect([b, a, b].map((failure) => files.reserve('s', failure))).toEqual(['s_0', 's_0-2', 's_0']);
  const { findings } = files.write({ ...file, name: 's', findings: [a, b, c] });
  expect(findings.map(({ base }) => base)).toEqual(['s_0-2', 's_0', 's_0-3']);
});

test.each([
  [undefined, [undefined, undefined]],
  ['a.ts', [expect.stringMatching(/^orrery search a\.ts --from /), undefined]],
  ['a.yaml', [expect.stringMatching(/--from /), expect.stringMatching(/^orrery run a\.yaml .*--remedies$/)]],
])('a finding of the file %s offers the commands that apply', (path, expected) => {
  const [kept] = new ResultFiles(join(newFolder(), 's.json'), path && { ...one, file: path }).write(file).findings;
  expect([kept.retestCommand, kept.remediesCommand]).toEqual(expected);
});

test('a finding without a repro is repeated from its faults', () => {
  const folder = newFolder();
  const findings = [{ ...finding, index: 0, seed: 'x', repro: undefined }];
  const [kept] = new ResultFiles(join(folder, 's.json'), one).write({ ...file, name: 's', findings }).findings;
  expect(kept.replayCommand).toMatch(/^orrery run toy --seed x --param gap=1s --param limit=2 --faults .*s_0\.faults/);
  expect(readdirSync(folder).sort()).toEqual(['s.json', 's_0.faults.json']);
  expect(JSON.parse(readFileSync(join(folder, 's_0.faults.json'), 'utf8'))).toEqual(finding.schedule);
});

test.each([
  [{ broken: { seed: 'y', params: { limit: 3 } } }, {}, one, 'run toy --seed y --param limit=3 --faults f'],
  [{}, {}, undefined, 'run … --seed x --faults f'],
  [
    { faultsUnknown: true },
    {},
    one,
    'search toy --seed 1 --strategy random --profile a --profile b --schedules 3 --shard 3/3',
  ],
  [{ experiment: {} }, {}, undefined, 'search … --seed 1 --strategy random --schedules 3 --shard 3/3'],
  [
    {},
    { coverage: { sessions: {} }, from: ['r'], changed: { n: '1' } },
    one,
    'search toy --seed 1 --from r --param n=1',
  ],
])('the command for the finding %j in the search %j repeats it', (fields, others, loaded, expected) => {
  const search = { seed: '1', strategy: 'random', profile: 'a+b', params: {}, coverage: {}, ...others };
  expect(runCommand({ index: 2, seed: 'x', ...fields }, 'f', loaded, search)).toBe(`orrery ${expected}`);
});

test('the runs of a task report a bounded number of different warnings', () => {
  const observer = new RunObserver();
  expect(observer.observed).toStrictEqual({});
  for (let i = 0; i < 50; i++) observer.warn({ message: `warning ${i >> 1}` });
  expect(new Set(observer.observed.warnings.map(({ message }) => message)).size).toBe(MAX_WARNINGS);
});

test.each([
  [{}, 1],
  [{ hasPrograms: true }, 0],
])('with %j, the field in which two runs differ is named %i times', (setting, count) => {
  let boots = 0;
  const actor = defineActor({ role: 'counter', init: () => ({ boot: boots++ }) });
  const leaking = {
    ...toyScenario,
    build: (context) => (context.world.node('x', { actor }), toyScenario.build(context)),
  };
  const space = new SearchSpace(leaking, { seed: '1', profile: profileNamed('mixed'), params: { gap: '1s' } });
  const warnings = [];
  const watch = new DivergenceWatch(({ message }) => warnings.push(message), setting);
  for (const seed of 'ab') watch.warnOfField(space, { seed, params: { gap: 1e6 }, faults: [] });
  expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/seed a differ: .*boot/)));
});

test.each([
  ['never', [], [], undefined],
  ['only from its pilot', [false, false], [/gave different results.*--check-determinism/], undefined],
  ['only from its pilot, in a test', [false], [/gave different results[^-]*$/], undefined, { isForTest: true }],
  ['between plain runs', [true], [], 1],
])(
  'a schedule that differs %s has one gap in its coverage, or is counted',
  (_, differences, expected, unrepeatable, ...rest) => {
    const space = new SearchSpace(toyScenario, { seed: '1', profile: profileNamed('mixed'), params: { gap: '1s' } });
    const evaluate = space.evaluate.bind(space);
    space.evaluate = (index, options) => (differences.forEach(options.diverged), evaluate(index, options));
    const watch = new DivergenceWatch(() => {}, rest[0] ?? {});
    const { coverage } = watch.runSchedule(space, 0, { needsDigest: false });
    expect(coverage.unrepeatable).toBe(unrepeatable);
    expect(coverage.workWarnings ?? []).toMatchObject(
      expected.map((pattern) => ({ code: 'unrepeatable-schedule', message: expect.stringMatching(pattern) })),
    );
  },
);

test('an observer collects the versions that its runs have used', () => {
  const observer = new RunObserver();
  const observed = withWorld(toyScenario, (world) => (observer.follow(world), world.uses.set('node', '22')));
  run(observed, { params: { gap: '1s' } });
  expect(observer.observed).toStrictEqual({ uses: { node: '22' } });
});

test('a shard’s grouped failures come back in the order of their schedules', () => {
  const failures = [0, 1, 2, 10].map((index) => ({ index, violated: [`${index % 2}`], ways: [''], causes: [] }));
  const groups = groupFailures(failures);
  expect([groups.length, failuresIn({ failures: groups })]).toEqual([2, failures]);
});

test('merged shards keep the host APIs that any of them has reached', () => {
  const reaching = (number, reached) =>
    parseSearchFile(shard(number, 2, { determinism: { checked: 1, diverged: [], reached } }), 'file');
  const merged = (a, b) => mergeSearchFiles(reaching(1, a), reaching(2, b)).determinism;
  expect(merged(['a', 'b'], ['b', 'c']).reached).toEqual(['a', 'b', 'c']);
  expect(merged()).toStrictEqual({ checked: 2, diverged: [] });
});

test('a search file of version 0.1.0 has its name from its seed, and no changed parameters', () => {
  const { name: _name, changed: _changed, ...old } = { ...file, seed: 'a/b' };
  expect([nameIn(old), 'changed' in entryOf(old, one, [], [])]).toEqual(['toy-a_b', false]);
});

test('a search that generates no faults reports no gaps in them, and no restrictions', () => {
  const summary = { ...file, restrictions: {}, gaps: { cells: [{}], sometimes: ['s'] } };
  const needing = (needs) => ({ one: { scenario: { ...toyScenario, needs } } });
  const kept = [{}, { from: [{ path: 'r' }] }, needing({ search: 'workload', report: 'exercise' })].map((fields) => {
    const { restrictions, gaps, from, isExercise } = searchFileOf({ summary }, { ...plan, ...fields }, '.');
    return [restrictions, gaps.cells.length, from, isExercise];
  });
  expect(kept).toEqual([
    [{}, 1, undefined, undefined],
    [undefined, 0, ['r'], undefined],
    [undefined, 0, undefined, true],
  ]);
  const extras = { record: RECORD, determinism: { checked: 1, diverged: [] } };
  expect(searchFileOf({ summary, ...extras }, plan, '.')).toMatchObject(extras);
});

test('a warning about work has a command only if the scenario is available', () => {
  const warned = { ...file, changed: {}, coverage: { workWarnings: [{ seed: 'x', schedule: [] }] } };
  expect([one, undefined].map((loaded) => entryOf(warned, loaded, [], []).warningCommands)).toEqual([
    [expect.stringMatching(/^orrery run toy --seed x --faults /)],
    [],
  ]);
});

test('the warning of an experiment gets its repro, which is the last one if there is no finding', () => {
  const folder = newFolder();
  const warned = { ...file, name: 's', findings: [], experiments: { warnings: [{ ...finding, index: 0 }] } };
  expect(new ResultFiles(join(folder, 's.json'), one).write(warned).warnings).toMatchObject([{ base: 's_0' }]);
  expect(readdirSync(folder).sort()).toEqual(['last.repro.json', 's.json', 's_0.repro.json']);
});

test('the proofs of two experiments are different failures', () => {
  const proofs = [0, 1].map((suspect) => ({ ...finding, experiment: { oracle: 'race', batch: 0, suspect } }));
  expect(new Set([finding, ...proofs].map(failureKey)).size).toBe(3);
});

test('a search in a test starts from a repro, and its time limit ends it only after the first schedule', () => {
  const searched = (args) => {
    const fixed = { gap: '25ms', limit: '1000' };
    return searchInProcess(planInProcess(toyScenario, { seed: '1', params: fixed, out: newFolder(), ...args }), String);
  };
  const from = [join(plan.out, 'last.repro.json')];
  expect(searched({ from, schedules: 2, time: '1h' }).summary).toMatchObject({ from });
  expect(searched({ schedules: 9, time: '1us' }).summary.schedules).toBe(1);
});

test('a search file keeps its flags when it is read', () => {
  const route = { route: 'POST /', isWrite: true, sent: 1, succeeded: 1 };
  const sessions = { load: 'l', sessions: 1, loggedIn: 1, mostReached: 1, hasObservedRoutes: true, advice: [] };
  const warning = { code: 'server-error', subject: 's', message: 'm', index: 0, seed: '1' };
  const recovery = { status: 'not recovered', observedUs: 1, idle: true };
  const necessity = [{ id: 'F', text: 't', fault: {}, without: 'other failure', hasSameCheck: true }];
  const untested = [{ subject: 's', reason: 'r', isData: true }];
  const entry = { scenario: 'toy', check: 'c', reason: 'r', count: 1, inExperiment: true };
  const flagged = {
    stoppedEarly: true,
    isExercise: true,
    known: { schedules: 1, entries: [entry] },
    findings: [{ ...finding, neverHeals: true, faultsUnknown: true, measuresRecovery: true, recovery, necessity }],
    experiments: { executions: 1, isUndecided: true, tested: [], untested, harmless: [], warnings: [] },
    coverage: {
      ...file.coverage,
      reasons: [{ text: 't', runs: 1, isGap: true }],
      sessions: [{ ...sessions, routes: [route] }],
      routeWarnings: [{ ...warning, isExplored: true, violates: { check: 'c', ways: ['w'] } }],
    },
  };
  expect(parseSearchFile({ ...file, ...flagged }, 'file')).toMatchObject(flagged);
});

test('a replaced example whose file the user has deleted is no error', () => {
  const folder = newFolder();
  const files = new ResultFiles(join(folder, 's.json'), one);
  files.write({ ...file, name: 's', findings: [{ ...finding, index: 0 }] });
  rmSync(join(folder, 's_0.repro.json'));
  files.write({ ...file, findings: [] });
  expect(readdirSync(folder)).toEqual(['s.json']);
});

test('the search file counts the runs of the reports, and the entry knows a Compose project', () => {
  expect(file.runsByPurpose.report.runs).toBeGreaterThan(0);
  const project = { ...one, file: join(newFolder({ 'compose.yaml': '' }), 'compose.yaml') };
  expect(entryOf(file, project, [], []).isCompose).toBe(true);
});
