/** Files that releases wrote open whole. A repro need not replay exactly, but never passes silently. */
import { cpSync, globSync, mkdtempSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { loadFile } from '../../cli/load/load-scenario.ts';
import { parseDesign } from '../../design/index.ts';
import { jsonReport, junitReport, markdownReport, runWarnings } from '../../reports/index.ts';
import { decodeShareLink } from '../../reports/workbench/share.ts';
import { parseRepro } from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { checkNames, missing } from './surface.ts';
import { oneIn } from '../support/one-in.ts';

const out = temporaryFolder('stored');

const pathOf = (name) => `test/released/${name}`;
const read = (name) => JSON.parse(readFileSync(pathOf(name), 'utf8'));
const stored = (pattern) => globSync(`0.*/stored/**/${pattern}`, { cwd: pathOf('') }).sort();

const REPROS = stored('*.repro.json');
const SEARCHES = stored('*.search.json');

test('each release has a repro and a search file', () => {
  const releases = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((minor) => `0.${minor}.0`);
  expect([...new Set(REPROS.map((name) => read(name).engine))]).toEqual(releases);
  expect([...new Set(SEARCHES.map((name) => read(name).version))]).toEqual(releases);
});

/** Returns the recorded checks that a replay violates, or else the codes that say why it violates none. */
function replayed(path) {
  const { stdout, status } = runOrrery(['replay', path, '--json', '--out', out], { maxBuffer: 1 << 28 });
  const [{ result, report }] = JSON.parse(stdout).runs;
  const { violated } = parseRepro(JSON.parse(readFileSync(path, 'utf8')));
  const remaining = checkNames({ verdicts: result.verdicts.filter((one) => one.status === 'violated') });
  if (violated.some((name) => remaining.includes(name))) return 'violated';
  return [status, ...new Set(report.untested.map(({ code }) => code))];
}

const UNDECIDED = {
  '0.5.0/stored/shop.repro.json': 'ineffective-setting',
  '0.8.0/stored/design/silent-silent.repro.json': 'stale-repro',
};

test.each(REPROS)('%s opens with its seed and its faults', (name) => {
  const { seed, schedule } = parseRepro(read(name));
  expect([seed, schedule.length]).toEqual([read(name).seed, read(name).schedule.length]);
});

oneIn(
  3,
  REPROS.filter((name) => !(name in UNDECIDED)),
)('%s fails its check @slow', (name) => {
  expect(replayed(pathOf(name))).toBe('violated');
});

test.each(Object.entries(UNDECIDED))('%s is undecided, because of %s @slow', (name, code) => {
  expect(replayed(pathOf(name))).toEqual([3, code]);
});

test('the repro of a check that has become an experiment is undecided @slow', () => {
  const [status, ...codes] = replayed('test/services/session-checks/partial-write.repro.json');
  expect([status, codes]).toEqual([3, expect.arrayContaining(['stale-repro'])]);
});

// Otherwise the pass of a repro could be taken for a fix. Some designs were parsed differently before 0.7.0.
test.each(REPROS.filter((name) => /^0\.[7-9]\./.test(name)))(
  'the scenario of %s is recognised as unchanged @slow',
  async (name) => {
    const { file, code } = read(name);
    const [loaded] = await loadFile(join(dirname(pathOf(name)), file));
    expect(loaded.code).toBe(code);
  },
);

oneIn(2, SEARCHES)('%s is merged with its findings @slow', async (name) => {
  const merged = join(out, 'merged.search.json');
  runOrrery(['merge', pathOf(name), '--pages', 'quick', '--out', merged]);
  const repros = ({ findings }) => findings.map(({ repro }) => [repro.seed, repro.violated, repro.schedule]);
  const recorded = repros(read(name));
  expect(recorded).not.toEqual([]);
  expect(repros(JSON.parse(readFileSync(merged, 'utf8')))).toEqual(recorded);
});

test.each(stored('share-address.txt'))('%s has a valid design', async (name) => {
  const link = readFileSync(pathOf(name), 'utf8').trim();
  const { text } = await decodeShareLink(link.slice(link.indexOf('#')));
  expect(parseDesign(text, 'shared').problems).toEqual([]);
});

test('a result of 0.3.0 is reported with its violations, and with warnings that are only strings', () => {
  const [entry] = JSON.parse(gunzipSync(readFileSync(pathOf('0.3.0/stored/shop.result.json.gz')))).runs;
  const result = { ...entry.result, warnings: ['a stored warning'] };
  const entries = [{ result, replayCommand: entry.replayCommand }];
  for (const text of [jsonReport(entries), junitReport(entries), markdownReport(entries[0])])
    expect(text).toContain('availability (shoppers)');
  expect(runWarnings(result)).toContainEqual(expect.objectContaining({ message: 'a stored warning' }));
});

/** Runs a command in a copy of a stored folder, and returns its JSON output. */
function inCopyOf(folder, command) {
  const cwd = mkdtempSync(join(out, 'copy-'));
  cpSync(pathOf(folder), cwd, { recursive: true });
  const args = [...command.split(' '), '--json'];
  return JSON.parse(runOrrery(args, { cwd }).stdout);
}

const inLikes = (command) => inCopyOf('0.5.0/stored/likes', command);

test('the repro of a race experiment keeps its verdict @slow', () => {
  const [{ result }] = inLikes('run compose.yaml --faults race.repro.json').runs;
  expect(result.verdicts).toMatchObject([
    { status: 'violated', witness: { subject: 'POST /likes acts on outdated likes' } },
  ]);
});

test('a search replays an edited sequence file, and accepts a known race @slow', () => {
  const { known, findings, coverage } = inLikes('search compose.yaml --seed 1 --schedules 1 --jobs 1 --pages quick');
  expect(findings).toEqual([]);
  expect(known.entries).toMatchObject([{ inExperiment: true }, { count: 0 }]);
  // Only the sequence file has this route.
  expect(coverage.sessions[0].routes.map(({ route }) => route)).toContain('POST /shares');
});

describe('the files of 0.6.0 @slow', () => {
  const orrery = (command) => inCopyOf('0.6.0/stored', command);

  test.each([
    ['actors/relay.orrery.mjs -p point=true --strategy storm --schedules 100 --strict', 2],
    ['jars/compose.yaml --schedules 0 --strict', 1],
    ['crash/pinger.orrery.mjs --schedules 4', 1],
  ])('search %s has only its known findings', (args, entries) => {
    const { known, findings, report } = orrery(`search ${args} --seed 1 --jobs 1 --pages quick`);
    expect(findings).toEqual([]);
    expect(known.entries.filter(({ count, inExperiment }) => count > 0 || inExperiment)).toHaveLength(entries);
    expect(report.status).toBe('passed');
  });

  test('lost work fails a run unless an entry accepts its warning', () => {
    expect(orrery('run design/drafts.yaml --strict').runs[0].report.status).toBe('passed');
    // The known findings are outside this folder.
    const [{ report, result }] = inCopyOf('0.6.0/stored/design', 'run drafts.yaml').runs;
    expect(report.status).toBe('failed');
    expect(result.verdicts.at(-1)).toMatchObject({ id: 'lost-work (memory)', status: 'violated' });
  });

  test('a share link has its design, whose checks keep their names', async () => {
    const link = readFileSync(pathOf('0.6.0/stored/share-address.txt'), 'utf8').trim();
    const { text } = await decodeShareLink(link.slice(link.indexOf('#')));
    expect(text).toBe(readFileSync(pathOf('0.6.0/stored/design/gateway.yaml'), 'utf8'));
    const [{ result }] = orrery('run design/gateway.yaml').runs;
    expect(result.status).toBe('held');
    expect(missing(['message order (jobs)', 'message order (mailer)', 'rate limit'], checkNames(result))).toEqual([]);
  });

  test('the checks of replicated stores keep their names @long', () => {
    const [{ result }] = orrery('run design/stores.yaml').runs;
    const names = ['convergence (carts)', 'primaries (stock)', 'monotonic reads', 'read your writes'];
    expect(missing(names, checkNames(result))).toEqual([]);
  });
});

describe('the files of 0.7.0 @slow', () => {
  const orrery = (command) => inCopyOf('0.7.0/stored', command);
  const search = (args) => orrery(`search ${args} --seed 1 --jobs 1 --pages quick`);

  test.each([
    'actors/tickets.orrery.mjs --schedules 12',
    'actors/rounds.orrery.mjs --from actors/rounds-1-storm_39.repro.json --schedules 1',
  ])('search %s has only its known findings', (args) => {
    const { known, report } = search(args);
    expect(known.entries.some(({ count }) => count > 0)).toBe(true);
    expect(report.status).toBe('passed');
  });

  test.each([
    ['actors/tickets.orrery.mjs', 'actors/tickets-1_40', 'failed'],
    ['actors/tickets.orrery.mjs -p fixed=true', 'actors/tickets-1_40', 'passed'],
    ['actors/receipts.orrery.mjs', 'actors/receipts-1-reactive_16', 'failed'],
    ['design/orders.yaml', 'design/orders-1_8', 'failed'],
  ])('a search of %s from %s has %s', (scenario, repro, status) => {
    const { report } = search(`${scenario} --from ${repro}.repro.json --no-known --no-shrink --schedules 10`);
    expect(report.status).toBe(status);
  });

  test('a warning is accepted by its cause', () => {
    expect(orrery('run design/drafts.yaml --strict').runs[0].report.status).toBe('passed');
  });
});

describe('the files of 0.8.0 @slow', () => {
  const orrery = (command) => inCopyOf('0.8.0/stored', command);
  const search = (args) => orrery(`search ${args} --seed 1 --jobs 1 --pages quick`);

  test.each([
    'async/feed.orrery.mjs --from async/feed-1_3.repro.json --schedules 6',
    'actors/roll-call.orrery.mjs --from actors/roll-call-1-partitions_0.repro.json --schedules 6',
    'design/ledger.yaml --from design/ledger-1_3.repro.json --schedules 1',
  ])('search %s has only its known findings', (args) => {
    const { known, findings } = search(args);
    expect(known.entries.some(({ count }) => count > 0)).toBe(true);
    expect(findings).toEqual([]);
  });

  test.each([
    ['async/stamps.orrery.mjs', 'failed'],
    ['async/stamps.orrery.mjs -p fixed=true', 'passed'],
  ])('a search of %s from its repro has %s', (scenario, status) => {
    const { report } = search(`${scenario} --from async/stamps-1_6.repro.json --no-known --no-shrink --schedules 10`);
    expect(report.status).toBe(status);
  });

  test('a dropped callback leaves a run undecided unless it is accepted', () => {
    expect(orrery('run actors/seats.orrery.mjs --strict').runs[0].report.status).toBe('passed');
    // The known findings are outside this folder.
    expect(inCopyOf('0.8.0/stored/actors', 'run seats.orrery.mjs').runs[0].report.status).toBe('undecided');
  });
});

describe('the files of 0.9.0 @slow', () => {
  oneIn(2, [
    ['exercise/gate.orrery.mjs', 'exercise/gate-1_1'],
    ['exercise/memo.orrery.mjs', 'exercise/memo-1_0'],
    ['web/tips.orrery.mjs', 'web/tips-1_4'],
    ['web/drafts.orrery.mjs', 'web/drafts-1_5'],
    ['clocks/shifts.orrery.mjs', 'clocks/shifts-1_4'],
    ['design/uploads.yaml', 'design/uploads-1_4'],
  ])('a search of %s from %s has only its known finding', (scenario, repro) => {
    const command = `search ${scenario} --from ${repro}.repro.json --schedules 1 --seed 1 --jobs 1 --pages quick`;
    const { known, findings } = inCopyOf('0.9.0/stored', command);
    expect(known.entries.some(({ count }) => count > 0)).toBe(true);
    expect(findings).toEqual([]);
  });
});
