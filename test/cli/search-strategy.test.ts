/** `orrery search --strategy`. No test depends on which faults a reactive schedule has. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { lostSchedule } from '../../cli/search/coordinator/lost-schedule.ts';
import { runCommand } from '../../harness/search/result-files.ts';
import { mergeSearchFiles, parseSearchFile, type SearchFile } from '../../harness/search/search-file.ts';
import { Heartbeat } from '../../harness/threads/watchdog.ts';
import { canonicalJson, defineScenario, holds, profileNamed, SearchSpace, textDigest } from '../../sim/internal.ts';
import { MixedSearch } from '../../sim/search/strategies/mixed-search.ts';
import { emptySummary } from '../support/empty-summary.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('strategy');

/** Only a restart reaches the code in TROUBLE. */
const TICKS = `
import { defineScenario, holds } from 'orrery';
const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
export default defineScenario({
  name: 'ticks',
  question: 'Does a node survive a restart?',
  duration: '4s',
  recovery: false,
  nemesis: { profiles: ['crashes'], limits: { families: ['crash'] } },
  expect: holds(),
  build({ world }) {
    for (const ref of world.refs('n', 3)) {
      world.node(ref, {
        actor: {
          role: 'server',
          init: () => ({}),
          recover() { TROUBLE; return {}; },
          start: (_state, ctx) => ctx.setTimer('tick', 100_000),
          timers: { tick: (_state, ctx) => ctx.setTimer('tick', 100_000) },
        },
      });
    }
    return {};
  },
  checks: () => [],
});
`;

/** A client makes ten different calls, and does not survive a failure of the sixth. */
const CALLS = `
import { asyncNodes, defineScenario, holds } from 'orrery';
export default defineScenario({
  name: 'calls',
  question: 'Does the client handle each failure?',
  duration: '20s',
  recovery: false,
  expect: holds(),
  build({ world }) {
    asyncNodes(world, 'server', ['server'], (node) => node.listen(() => 'done'));
    asyncNodes(world, 'client', ['client'], async (node) => {
      for (const name of 'abcdefghij') await node.call('server', name).catch((error) => { if (name === 'f') throw error; });
    });
  },
  checks: () => [],
});
`;

beforeAll(() => {
  writeFileSync(join(folder, 'calls.ts'), CALLS);
  writeFileSync(join(folder, 'hangs.ts'), TICKS.replace('TROUBLE', 'sleep(Infinity)'));
  writeFileSync(join(folder, 'throws.ts'), TICKS.replace('TROUBLE', "throw new Error('boom')"));
});

function search(name: string, ...more: string[]) {
  const args = [
    'search',
    join(folder, `${name}.ts`),
    '--seed',
    'x',
    '--jobs',
    '1',
    '--out',
    join(folder, name),
    '--verbose',
    ...more,
  ];
  const { status, stdout, stderr } = runOrrery(args, { timeout: 60_000 });
  const [, path = ''] = /search file: (.*)/.exec(stderr) ?? [];
  const [, command = ''] = /replay {3}orrery (run .*)/.exec(stdout) ?? [];
  const file = JSON.parse(readFileSync(path, 'utf8')) as SearchFile;
  return { code: status, err: stderr, path, file, rerun: command.split(' ') };
}

test('a hang that only a fault triggers is a finding with the faults that the pilot run had chosen @slow @long', async () => {
  const { code, file, rerun } = search(
    'hangs',
    '--strategy',
    'reactive',
    '--schedules',
    '2',
    '--timeout',
    '1s',
    '--check-determinism',
  );
  expect(code).toBe(1);
  expect(file).toMatchObject({ schedules: 2, strategy: 'reactive' });
  expect(file.findings).toMatchObject([
    { property: expect.stringContaining('did not end'), seed: expect.stringMatching(/^x\/r\d$/) },
  ]);
  expect(file.findings[0]?.schedule).toContainEqual(expect.objectContaining({ kind: 'crash' }));
  expect((await attempt([...rerun, '--timeout', '500ms', '--out', folder])).err).toContain('did not end within');
});

test('an exception that only a fault triggers is shrunk, and has a repro @slow', async () => {
  const { code, err, path, file } = search('throws', '--strategy', 'reactive', '--schedules', '3');
  expect(code).toBe(1);
  expect(err).toContain('strategy reactive');
  expect(path).toMatch(/ticks-x-reactive\.search\.json$/);
  expect(file.findings[0]).toMatchObject({ property: expect.stringContaining('boom'), schedule: [{ kind: 'crash' }] });
  const repro = join(path, '../last.repro.json');
  expect(await attempt(['logs', repro])).toMatchObject({
    code: 0,
    out: [expect.stringContaining('threw Error: boom')],
  });
  const rerun = await attempt(['run', join(folder, 'throws.ts'), '--faults', repro, '--out', folder]);
  expect(rerun.code).toBe(2);
  expect(rerun.out.join('\n')).toMatch(/throws Error: boom\s+at throws\.ts:\d+/);
});

test('--bail ends at the failure, and does not take its short batch for the end of a systematic search @slow', () => {
  const { code, file } = search('calls', '--strategy', 'systematic', '--schedules', '500', '--bail', '--no-shrink');
  expect([code, file.schedules, file.parts]).toEqual([
    1,
    file.findings[0].index + 1,
    [{ number: 1, of: 1, planned: 500 }],
  ]);
});

const idle = defineScenario({
  name: 'idle',
  question: 'Does anything happen?',
  duration: '4s',
  expect: holds(),
  build({ world }) {
    for (const ref of world.refs('n', 3)) world.node(ref, { actor: { role: 'server', init: () => ({}) } });
    return {};
  },
  checks: () => [],
});
const crashes = profileNamed('crashes');

test('the random strategy gives the seeds and schedules of version 0.2.0', () => {
  const profiles = ['crashes', 'partitions', 'network'].map((name) => profileNamed(name));
  const mixed = new MixedSearch(idle, { seed: 'x', profiles, strategy: 'random' });
  const all = Array.from({ length: 12 }, (_, i) => mixed.outcome(i)).map(({ seed, schedule }) => [seed, schedule]);
  // Computed at commit 0b5249b, where schedule i has profile i modulo 3.
  expect(textDigest(canonicalJson(all))).toBe('d268c4abd5f2154a');
});

function shard(number: number, strategy?: string): SearchFile {
  const file = { ...emptySummary(idle, 'x', {}, [crashes]), strategy, parts: [{ number, of: 2 }], unexamined: 0 };
  return parseSearchFile(JSON.parse(JSON.stringify(file)), 'a.json');
}

test('shards are merged only if they have the same strategy, and a file without one has random', () => {
  expect(mergeSearchFiles(shard(1), shard(2, 'random')).strategy).toBe('random');
  expect(() => mergeSearchFiles(shard(1), shard(2, 'alternate'))).toThrow(
    'summary.strategy: got "alternate", expected "random"',
  );
  expect(() => shard(1, 'pct')).toThrow('a.json: strategy: got "pct", expected one of alternate, random, reactive');
});

test('if the faults were lost with a process, a random schedule is generated again, but no pilot runs', () => {
  const space = new SearchSpace(idle, { seed: 'x', profile: crashes });
  const loss = { code: 'process-exit', message: 'exited', schedule: undefined };
  expect(lostSchedule(space, 4, loss).finding.schedule).not.toEqual([]);
  expect(lostSchedule(space, 2, loss).finding).toMatchObject({ schedule: [], faultsUnknown: true });
  const { finding } = lostSchedule(space, 5, loss);
  expect(finding.identities).toEqual([{ check: 'the run ends without an error: it ended its process' }]);
  expect(finding).toMatchObject({ seed: 'x/r1', schedule: [], faultsUnknown: true });
  expect(runCommand(finding, 'a.json', { scenario: idle }, shard(1, 'alternate'))).toBe(
    'orrery search idle --seed x --strategy alternate --profile crashes --schedules 6 --shard 6/6',
  );
});

test('a heartbeat holds the latest faults of the current schedule, or none if they do not fit', () => {
  const main = new Heartbeat();
  const worker = new Heartbeat(main.buffer);
  worker.beginSchedule();
  for (const node of ['a long name', 'é', 'n1']) {
    worker.publish([{ node }]);
    expect(main.schedule).toEqual([{ node }]);
  }
  worker.beat();
  worker.beginSchedule();
  expect([main.begun, main.beats, main.schedule]).toEqual([2, 3, []]);
  worker.publish([{ node: 'n'.repeat(main.buffer.byteLength) }]);
  expect(main.schedule).toBeUndefined();
});

test('a heartbeat follows a list of faults that changes in place, through full slots and resets', () => {
  const main = new Heartbeat();
  const worker = new Heartbeat(main.buffer);
  const faults = [];
  for (let i = 1; i < 200; i++) {
    faults.push({ kind: 'crash', node: 'é'.repeat(500), at: i });
    if (i % 3 === 0) faults[0] = { ...faults[0], at: i };
    if (i % 7 === 0) faults.reverse().length = 4;
    if (i === 100) main.reset();
    worker.publish(i % 90 === 0 ? undefined : faults);
    expect(main.schedule).toEqual(i % 90 === 0 ? undefined : faults.map((one) => ({ ...one, at: `${one.at}us` })));
  }
});

test.each([
  [['--strategy', 'reactiv'], '--strategy: got "reactiv", expected one of alternate, random, reactive'],
  [['--strategy', 'random', '--order', 'pct'], '--strategy cannot be combined with --order'],
])('%j is rejected', async (args, message) => {
  expect(await attempt(['search', 'split-brain', ...args])).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
});
