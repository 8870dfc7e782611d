/** Files that releases wrote are read, and keep their results. */
import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { decodeShareLink } from '../../reports/workbench/share.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { checkNames, missing } from './surface.ts';

const out = temporaryFolder('stored');

const pathOf = (name) => `test/released/${name}`;
const read = (name) => JSON.parse(readFileSync(pathOf(name), 'utf8'));

const REPROS = [
  '0.4.0/stored/shop.repro.json',
  '0.4.0/stored/race.repro.json',
  '0.5.0/stored/shop.repro.json',
  '0.6.0/stored/actors/relay-1-storm-point_true-af24a1_2.repro.json',
  '0.6.0/stored/actors/relay-1-storm-point_true-af24a1_4.repro.json',
  '0.6.0/stored/design/stores-stores.repro.json',
  '0.6.0/stored/design/notes-1-mixed-storm_1.repro.json',
  '0.7.0/stored/actors/receipts-1-reactive_16.repro.json',
  '0.7.0/stored/actors/rounds-1-storm_39.repro.json',
  '0.7.0/stored/actors/tickets-1_40.repro.json',
  '0.7.0/stored/design/booking-booking.repro.json',
  '0.7.0/stored/design/notes-legacy.repro.json',
  '0.7.0/stored/design/orders-1_13.repro.json',
  '0.7.0/stored/design/products-products.repro.json',
  '0.8.0/stored/actors/roll-call-1-partitions_0.repro.json',
  '0.8.0/stored/actors/seats-1_3.repro.json',
  '0.8.0/stored/async/stamps-1_6.repro.json',
  '0.8.0/stored/design/carts-1_0.repro.json',
  '0.8.0/stored/design/ledger-1_3.repro.json',
  '0.8.0/stored/design/silent-silent.repro.json',
  '0.8.0/stored/design/sudden-legacy.repro.json',
  '0.8.0/stored/design/views-views.repro.json',
];
const SEARCHES = [
  '0.4.0/stored/canary.search.json',
  '0.5.0/stored/likes/likes.search.json',
  '0.6.0/stored/actors/relay-1-storm-point_true-af24a1.search.json',
  '0.6.0/stored/design/notes-1-mixed-storm.search.json',
  '0.6.0/stored/jars/jars-1.search.json',
  '0.7.0/stored/actors/tickets-1.search.json',
  '0.7.0/stored/design/orders-1.search.json',
  '0.8.0/stored/actors/roll-call-1-partitions.search.json',
  '0.8.0/stored/async/feed-1.search.json',
  '0.8.0/stored/async/stamps-1.search.json',
];

test.each(REPROS)('%s replays with its digest @slow', async (name) => {
  const replayed = await attempt(['replay', pathOf(name), '--json', '--out', out]);
  expect(replayed.code).toBe(0);
  const [{ result }] = JSON.parse(replayed.out.join('\n')).runs;
  expect(result).toMatchObject({ status: 'violated', digest: read(name).digest });
  expect(replayed.err).not.toContain('code has changed');
});

test('a repro of a partial write keeps its verdict, although it has no experiment @slow', () => {
  const repro = 'test/services/session-checks/partial-write.repro.json';
  const { stdout } = runOrrery(['replay', repro, '--json', '--out', out]);
  const [{ result }] = JSON.parse(String(stdout)).runs;
  // The digest depends on the versions of Node and PostgreSQL.
  expect(result.verdicts.filter(({ status }) => status === 'violated')).toMatchObject([
    { id: 'no request leaves a partial write', witness: { subject: 'POST /signup' } },
  ]);
});

test.each(SEARCHES)('%s is merged with its findings @slow', async (name) => {
  const merged = join(out, 'merged.search.json');
  runOrrery(['merge', pathOf(name), '--pages', 'quick', '--out', merged]);
  const repros = ({ findings }) => findings.map(({ repro }) => [repro.seed, repro.violated, repro.digest]);
  const stored = repros(read(name));
  expect(stored).not.toEqual([]);
  expect(repros(JSON.parse(readFileSync(merged, 'utf8')))).toEqual(stored);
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

  // The digest of a program depends on the version of Node.
  test.each([
    ['run jars/compose.yaml --faults', 'jars/jars-1_x0-0.repro.json'],
    ['replay', 'crash/pinger-1_1.repro.json'],
  ])('%s %s keeps its verdict', (command, repro) => {
    const [{ result }] = orrery(`${command} ${repro}`).runs;
    const violated = result.verdicts.filter(({ status }) => status === 'violated');
    expect(violated.map(({ check, id = check }) => id)).toEqual(read(`0.6.0/stored/${repro}`).violated);
  });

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

  test('a warning fails a strict run unless it is accepted', () => {
    expect(orrery('run design/drafts.yaml --strict').runs[0].report.status).toBe('passed');
    // The known findings are outside this folder.
    const [{ report }] = inCopyOf('0.6.0/stored/design', 'run drafts.yaml --strict').runs;
    expect(report).toMatchObject({ status: 'failed', warnings: [{ code: 'lost-work', subject: 'memory' }] });
  });

  test('a share link has its design, whose checks keep their names', async () => {
    const link = readFileSync(pathOf('0.6.0/stored/share-address.txt'), 'utf8').trim();
    const { text } = await decodeShareLink(link.slice(link.indexOf('#')));
    expect(text).toBe(readFileSync(pathOf('0.6.0/stored/design/gateway.yaml'), 'utf8'));
    const [{ result }] = orrery('run design/gateway.yaml').runs;
    expect(result.status).toBe('held');
    expect(missing(['message order (jobs)', 'message order (mailer)', 'rate limit'], checkNames(result))).toEqual([]);
  });

  test('the checks of replicated stores keep their names', () => {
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

  test('the repro of an unhandled rejection keeps its verdict', () => {
    const [{ result }] = orrery('replay async/feed-1_3.repro.json').runs;
    const violated = result.verdicts.filter(({ status }) => status === 'violated');
    expect(violated.map(({ check }) => check)).toEqual(read('0.8.0/stored/async/feed-1_3.repro.json').violated);
  });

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
