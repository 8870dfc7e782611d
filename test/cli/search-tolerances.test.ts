/** `orrery search --tolerances` measures the bad timing at which a check fails. */
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { timingOf } from '../../sim/faults/nemesis/timing-bounds.ts';
import { parseSchedule } from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery, startOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const root = temporaryFolder('tolerances');
const HEARTBEAT = 'test/fixtures/protocols/heartbeat.ts';

function written(name, text) {
  const path = join(mkdtempSync(join(root, 'edit-')), name);
  writeFileSync(path, text);
  return path;
}

const edited = (from, to) => written('heartbeat.ts', readFileSync(HEARTBEAT, 'utf8').replace(from, to));

async function measure(file, ...flags) {
  const folder = mkdtempSync(join(root, 'out-'));
  const usual = ['--tolerances', '--seed=1', '--schedules=30', '--pages=quick', '--json', `--out=${folder}`];
  const { code, out, err } = await attempt(['search', file, ...usual, ...flags]);
  const json = JSON.parse(out.join('\n'));
  const kinds = Object.fromEntries(json.tolerances.kinds.map((one) => [one.kind, one]));
  return { code, err, json, kinds, base: join(folder, json.name) };
}

test.each([
  '--order=pct',
  '--from=last',
  '--strategy=systematic',
  '--shard=1/2',
  '--fleet',
  '--resume',
  '--time=1m',
  '--bail',
  '--futures=3',
  '--check-determinism',
  '--schedules=0',
  '--runs=5',
])('--tolerances rejects %s', async (flag) => {
  const { code, err } = await attempt(['search', HEARTBEAT, '--tolerances', flag]);
  expect([code, err]).toEqual([2, expect.stringContaining(flag.split('=')[0])]);
});

describe('a measurement of tolerances @slow', () => {
  test('finds each tolerance with a repro of that amount', async () => {
    const { code, json, kinds, base } = await measure(HEARTBEAT, '--jobs=1');
    expect([code, json.report.status, json.report.findings]).toEqual([0, 'passed', []]);
    expect(kinds.skew.failed.amount).toBeGreaterThanOrEqual(499_000);
    expect(kinds.skew.failed.amount).toBeLessThan(550_000);
    expect(kinds.delay.failed.check).toBe('no false alarm');
    for (const { kind, failed, noFailure } of json.tolerances.kinds) {
      const path = `${base}_${failed.index}.repro.json`;
      expect(timingOf(parseSchedule(JSON.parse(readFileSync(path, 'utf8')).schedule), kind)).toBe(failed.amount);
      expect(noFailure.amount).toBeLessThan(failed.amount);
      const [replayed] = JSON.parse(
        (await attempt(['replay', path, '--json', `--out=${root}/replay`])).out.join('\n'),
      ).runs;
      expect([replayed.replay.outcome, replayed.report.findings[0].check]).toEqual(['identical', failed.check]);
    }
    expect(readFileSync(`${base}.search.html`, 'utf8').match(/<svg class="scale"/g)).toHaveLength(4);
  });

  test('has the same result for any number of workers @long', async () => {
    expect((await measure(HEARTBEAT, '--jobs=3')).json).toEqual((await measure(HEARTBEAT, '--jobs=1')).json);
  });

  oneIn(2, [
    ["maxClockSkew: '400ms'", 0],
    ["maxClockSkew: '600ms'", 1],
    // This drift fails only by accumulating more than the assumed skew.
    ["maxClockSkew: '400ms', maxClockDriftPpm: 200_000", 0],
  ])('measures beyond the assumption %s, and exits with %i, as does a merge', async (limit, expected) => {
    const { code, json, kinds, base } = await measure(edited('limits: {', `limits: { ${limit},`), '--profile=clocks');
    expect([code, json.report.findings.length]).toEqual([expected, expected]);
    expect(kinds.skew.failed.amount).toBeGreaterThanOrEqual(499_000);
    expect([kinds.pause.notTested, kinds.delay.notTested]).toEqual(['excluded', 'excluded']);
    const target = `--out=${base}-merged.search.json`;
    const merged = runOrrery(['merge', `${base}.search.json`, target, '--json', '--pages=quick']);
    expect([merged.status, JSON.parse(merged.stdout).tolerances]).toEqual([expected, json.tolerances]);
  });

  test('finds the one step at which a pause or a delay is worst, and suggests bounds that hold together @long', async () => {
    const { kinds } = await measure('test/fixtures/protocols/busy-lease.ts', '--jobs=1');
    for (const { failed } of [kinds.pause, kinds.delay]) {
      expect(failed.amount).toBeGreaterThan(105_000);
      expect(failed.amount).toBeLessThan(125_000);
    }
    // Two clocks drift apart for the 900 ms of a tenure.
    expect(kinds.pause.suggested + kinds.delay.suggested + 2 * 0.9 * kinds.drift.suggested).toBeLessThan(109_000);
  });

  test('leaves the repro of its mildest failure if it is killed', async () => {
    const folder = mkdtempSync(join(root, 'out-'));
    const flags = ['--tolerances', '--seed=1', '--schedules=1000000', '--jobs=1', `--out=${folder}`];
    const child = startOrrery(['search', HEARTBEAT, ...flags], { stdio: 'ignore' });
    const exited = once(child, 'exit');
    const path = join(folder, 'last.repro.json');
    while (!existsSync(path) && child.exitCode === null) await sleep(50);
    child.kill('SIGKILL');
    expect(await exited).toEqual([null, 'SIGKILL']);
    const { out } = await attempt(['replay', path, '--json', `--out=${root}/replay`]);
    const [{ replay, report }] = JSON.parse(out.join('\n')).runs;
    expect([replay.outcome, report.status]).toEqual(['identical', 'failed']);
  });

  test('reports a failure that needs no bad timing once', async () => {
    const { code, json } = await measure(HEARTBEAT, '--param=broken=true');
    expect([code, json.schedules, json.findings.length]).toEqual([1, 1, 1]);
    expect(json.tolerances).toMatchObject({ failsWithoutBadTiming: true, kinds: [] });
    expect(json.findings[0].repro.schedule).toEqual([]);
  });

  test('claims only an amount that schedules have reached', async () => {
    const { code, kinds } = await measure(HEARTBEAT, '--param=silence=60000', '--profile=pauses');
    expect([code, kinds.pause.failed, kinds.pause.noFailure.schedules]).toEqual([0, undefined, 30]);
    expect(kinds.pause.noFailure.amount).toBeLessThanOrEqual(4_000_000);
    expect(kinds.pause.noFailure.reached).toBeGreaterThan(0);
  });

  test.each([
    ['skew', 'no-wall-clock', /Date\.now\(\)/g, '0', 'clocks', 0],
    ['pause', 'no-fault', 'limits: {', 'limits: { maxFaults: 0,', 'pauses', 3],
    ['pause', 'no-verdict', /always\('no.*/g, '', 'pauses', 3],
  ])('reports %s as not tested, with the reason %s', async (kind, reason, from, to, profile, expected) => {
    const { code, kinds, json } = await measure(edited(from, to), `--profile=${profile}`);
    expect([code, kinds[kind]]).toEqual([expected, { kind, notTested: reason }]);
    expect(json.report.untested).toContainEqual(expect.objectContaining({ code: reason }));
  });

  oneIn(2, [
    ['decides if it is the only check', '', true],
    ['is ignored beside another check', ', messages: never lost', false],
  ])('the SLO of a design %s', async (_, other, fails) => {
    const design = `question: Is it quick?
duration: 6s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: q }
  q: { type: queue }
  work: { type: workers, queue: q, latency: 10ms }
checks: { latency: p99 < 200ms${other} }`;
    const { json, kinds } = await measure(written('jobs.yaml', design), '--profile=pauses');
    expect(json.tolerances.ignoredChecks.some((check) => check.startsWith('latency'))).toBe(!fails);
    expect(kinds.pause.failed !== undefined).toBe(fails);
  });

  test('continues past a known finding, whose schedules are no evidence', async () => {
    const file = edited('', '');
    writeFileSync(join(file, '../orrery.known.yaml'), '- { scenario: heartbeat, check: no early stamp, reason: test }');
    const { code, kinds } = await measure(file, '--profile=clocks');
    expect([code, kinds.skew.failed]).toEqual([0, undefined]);
    expect(kinds.skew.noFailure.schedules).toBeLessThan(30);
  });

  test('rejects a scenario with programs', async () => {
    const file = edited('const sleep', "export * as programs from 'orrery/programs';\nconst sleep");
    const { code, err } = await attempt(['search', file, '--tolerances']);
    expect([code, err]).toEqual([2, expect.stringContaining('runs programs')]);
  });

  test('is suggested by a search that fails for timing', async () => {
    const flags = ['--seed=1', '--bail', '--profile=pauses', '--pages=quick', '--verbose', `--out=${root}/hint`];
    const { code, out } = await attempt(['search', HEARTBEAT, ...flags]);
    expect([code, out.join('\n')]).toEqual([1, expect.stringContaining('--tolerances')]);
  });
});
