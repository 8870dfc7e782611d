/** Error handling in searches. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { SearchFile } from '../../harness/search/search-file.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery, startOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const folder = temporaryFolder('trouble');

/**
 * Five nodes tick 40 times each, and n1 must stay up. The code in TROUBLE can read the number of ticks in this process
 * so far.
 */
const BEATS = `
import { always, defineScenario, holds, s } from 'orrery';
let beats = 0;
let ticks = 0;
const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const spin = (ms) => { for (let i = 0; i < ms; i++) sleep(1); };
export default defineScenario({
  name: 'beats',
  question: 'Is n1 ever down?',
  params: {},
  duration: s(4),
  recovery: false,
  expect: holds(),
  build({ world }) {
    ticks = 0;
    for (const ref of world.refs('n', 5)) {
      world.node(ref, {
        actor: {
          role: 'server',
          init: () => ({}),
          start: (_state, ctx) => ctx.setTimer('beat', 100_000),
          timers: { beat(_state, ctx) { beats++; TROUBLE; ctx.setTimer('beat', 100_000); } },
        },
      });
    }
    return {};
  },
  checks: () => [always('n1 is never down', (view) => view.node('n1').status === 'up')],
});
`;

const CRASH = '[{"kind":"crash","node":"n1","at":"1s","for":"1s"}]';

const TROUBLES = {
  sound: '',
  exits: 'if (beats > 2_000) process.reallyExit(3)',
  leaves: 'if (ctx.random.next() < 0.0005) process.exit(3)',
  stuck: 'if (ctx.random.next() < 0.0003) for (;;);',
  endless: 'if (beats > 20_000) for (;;);',
  hoards: 'if (ctx.random.next() < 0.0003) for (const all = []; ; ) all.push(new Array(1000).fill(beats))',
  // Without a failure, only the determinism check records a run.
  hangs: 'if (world.keepsTrace) spin(5_000)',
  // The first run of a worker takes longer than the grace period of an interrupted search. It uses no CPU.
  sleeps: 'if (beats === 1) sleep(13_000)',
  // Every run takes 0.6 s.
  steady: 'if (ctx.self.id === "n2" && ++ticks === 1) sleep(600)',
  // Only the investigation of the first schedule gets this far.
  lingers: 'if (beats === 1_250) sleep(5_000)',
  slow: 'if (beats % 100 === 1) spin(700)',
};

beforeAll(() => {
  for (const [name, trouble] of Object.entries(TROUBLES))
    writeFileSync(join(folder, `${name}.ts`), BEATS.replace('TROUBLE', trouble));
  writeFileSync(join(folder, 'unbuilt.ts'), BEATS.replace('build({ world }) {', '$& for (;;);'));
});

const { GITHUB_ACTIONS: _, ...env } = process.env;
/** The troubles count ticks, which pilot runs would add to. search-strategy.test.ts covers reactive schedules. */
const RANDOM = ['--strategy', 'random'];
const common = ['--seed', 'x', '--jobs', '1', '--profile', 'crashes', ...RANDOM, '--no-minimise'];

function search(...args: string[]): { code: number | null; out: string; err: string } {
  // A small heap runs out sooner.
  // Node aborts the process if one collection exceeds a worker's limit by 16 MB, which a small young generation rules out.
  const young = args[0] === 'hoards.ts' ? ' --max-semi-space-size=4' : '';
  const small = { ...env, NODE_OPTIONS: `--max-old-space-size=200${young}` };
  const options = { cwd: folder, env: small, timeout: 100_000 } as const;
  const { status, stdout, stderr } = runOrrery(['search', ...args], options);
  return { code: status, out: stdout, err: stderr };
}

/** Searches in this thread, for a case that needs no signal, no limit of memory and no worker that hangs. */
async function searchHere(file, ...args) {
  const { code, out, err } = await attempt(['search', join(folder, file), ...args]);
  return { code, out: out.join('\n'), err };
}

/**
 * Sends the signal twice after the search reports a finding. Returns the exit code, or null if the process was killed.
 */
async function ended(args: readonly string[], signal: NodeJS.Signals): Promise<number | null> {
  const child = startOrrery(['search', ...args, '--jobs', '1'], { cwd: folder, env });
  const announced = (text: Buffer): void => {
    if (!/[1-9]\d* findings?|orrery replay /.test(text.toString())) return;
    child.stderr.off('data', announced);
    child.kill(signal);
    child.kill(signal);
  };
  child.stderr.on('data', announced);
  return new Promise((done) => child.on('close', done));
}

const fileIn = (out: string, profile = 'crashes'): SearchFile =>
  JSON.parse(readFileSync(join(folder, out, `beats-x-${profile}-random.search.json`), 'utf8')) as SearchFile;

describe('a search', () => {
  test.each([
    ['stuck', '1s', 20, 'did not end within 1s: .* on n\\d at [\\d.]+ s, in stuck.ts:\\d+'],
    ['exits', '1m', 30, 'ended its process'],
    ['hoards', '1m', 20, 'used up the memory of its worker'],
  ])(
    'continues when a schedule kills or hangs its worker, and names the schedule: %s @slow',
    (name, limit, schedules, why) => {
      const drawn = ['--schedules', String(schedules)];
      const { code, out, err } = search(`${name}.ts`, ...common, ...drawn, '--timeout', limit, '--out', name);
      expect(code).toBe(1);
      // Losses are announced as they happen, in any order, but the finding is that of the earliest schedule.
      const [, announced] = /beats, schedule (\d+) \(seed x\/\1\): it /.exec(err) ?? [];
      const { index, seed } = fileIn(name).findings.find(({ broken }) => broken);
      expect(index).toBeLessThanOrEqual(Number(announced));
      expect(err).toMatch(new RegExp(`it ${why}, so its worker was terminated`));
      expect(out).toContain('✗ n1 is never down');
      expect(out).toContain('✗ the run ends without an error: it ');
      expect(out).toContain(
        `orrery run ${name}.ts --seed ${seed} --faults ${name}/beats-x-crashes-random_${index}.faults.json`,
      );
      expect(fileIn(name).schedules).toBe(schedules);
    },
  );

  test('reports a call of process.exit like any other scenario error @slow', async () => {
    const { code, out } = await searchHere(
      'leaves.ts',
      ...common,
      '--schedules',
      '50',
      '--out',
      join(folder, 'leaves'),
    );
    expect(code).toBe(1);
    expect(out).toContain('✗ the run ends without an error: Error: process.exit(#) would end');
  });

  test('of orders fails when the scenario kills its worker @slow', () => {
    const { code, err } = search('exits.ts', '--order', 'random', '--out', 'exits');
    expect(code).toBe(2);
    expect(err).toMatch(/orrery: beats: after \d+ orders a run ended its process/);
  });

  test('of orders names a scenario that hangs, and keeps earlier findings @slow', () => {
    const found = ['--faults', CRASH, '--out', 'endless'];
    const { code, err } = search('endless.ts', '--order', 'random', '--seed', 'x', '--timeout', '1s', ...found);
    expect(code).toBe(2);
    expect(err).toMatch(/orrery: beats: after \d+ orders a run did not end within 1s: .*; earlier findings are in/);
    expect(readdirSync(join(folder, 'endless'))).toContainEqual(
      expect.stringMatching(/^beats-x-random-\w+\.orders-1\.repro\.json$/),
    );
  });

  test.each([[['--profile', 'crashes']], [['--order', 'random']]])(
    'names a scenario that hangs while building its world: %j @slow',
    (how) => {
      const { code, err } = search('unbuilt.ts', '--timeout', '1s', '--out', 'unbuilt', ...how);
      expect(code).toBe(2);
      expect(err).toMatch(/orrery: beats: .*did not end within 1s/);
    },
  );

  test('writes a repro whose replay times out and names the scenario @slow', async () => {
    await attempt(['run', join(folder, 'sound.ts'), '--faults', CRASH, '--out', join(folder, 'replayed')]);
    const replayed = join(folder, 'replayed', 'last.repro.json');
    const args = ['replay', replayed, '--scenario', 'unbuilt.ts', '--timeout', '1s'];
    const { status: code, stderr: err } = runOrrery(args, { cwd: folder, env });
    expect(code).toBe(2);
    expect(err).toMatch(/beats: the run did not end within 1s: .*unbuilt\.ts:\d+/);
  });

  test.each([
    ['faults', ['--profile', 'crashes', ...RANDOM], 'beats-k-crashes-random_'],
    ['orders', ['--order', 'random', '--runs', '1000000', '--faults', CRASH], 'beats-k-random-'],
  ])('of %s has saved every reported finding, even if it is killed @slow', async (_what, how, name) => {
    const out = join(folder, `killed-${name}`);
    await ended(['sound.ts', '--seed', 'k', '--time', '60s', '--out', out, ...how], 'SIGKILL');
    const repro = readdirSync(out).find((file) => file.startsWith(name) && file.endsWith('.repro.json'));
    const replayed = await attempt(['replay', join(out, repro ?? 'none')]);
    expect(replayed.out.join('\n')).toContain('replay: identical');
  });

  oneIn(2, ['SIGTERM', 'SIGHUP'] as const)('treats %s like Ctrl-C, even if it arrives twice @slow', async (signal) => {
    const out = join(folder, signal);
    expect(
      await ended(
        ['sound.ts', '--seed', 'x', '--time', '60s', '--profile', 'crashes', ...RANDOM, '--out', out],
        signal,
      ),
    ).toBe(130);
    expect(fileIn(signal).findings).not.toEqual([]);
    expect(readdirSync(out)).toContain('beats-x-crashes-random.search.html');
  });

  test('does not start queued schedules after its time is up @slow', async () => {
    const { out } = await searchHere('slow.ts', ...common, '--time', '700ms', '--json', '--out', join(folder, 'slow'));
    expect((JSON.parse(out) as SearchFile).schedules).toBeLessThanOrEqual(1);
  });

  test('finishes shrinking after its time is up, and says so @slow', () => {
    const flags = ['--seed', 'a', '--jobs', '1', '--profile', 'crashes', ...RANDOM, '--schedules', '1', '--json'];
    const timed = search('lingers.ts', ...flags, '--time', '4s');
    const whole = search('sound.ts', ...flags);
    const shrunk = ({ out }) => (JSON.parse(out) as SearchFile).findings.map(({ schedule }) => schedule);
    expect(shrunk(whole)).toHaveLength(1);
    expect(shrunk(timed)).toEqual(shrunk(whole));
    expect([timed, whole].map(({ err }) => err.includes('--budget'))).toEqual([true, false]);
  }, 60_000);

  test('does not report a slow run as a failure when it stops @slow', async () => {
    const stopped = (out: string, args: string[], signal?: NodeJS.Signals): Promise<number | null> => {
      const all = ['search', 'sleeps.ts', '--seed', 'x', '--jobs', '1', '--out', out, ...args];
      const child = startOrrery(all, { cwd: folder, env });
      // The first progress line comes after 10 s.
      child.stderr.on('data', (text: Buffer) => {
        if (signal !== undefined && !child.killed && text.includes('0 findings')) child.kill(signal);
      });
      return new Promise((done) => child.on('close', done));
    };
    const codes = await Promise.all([
      stopped('timed', ['--profile', 'network', ...RANDOM, '--time', '8s', '--schedules', '1']),
      stopped('ordered', ['--order', 'random', '--time', '8s']),
      stopped('cut', ['--profile', 'network', ...RANDOM, '--schedules', '1'], 'SIGTERM'),
    ]);
    expect(codes).toEqual([0, 0, 130]);
    for (const out of ['timed', 'cut']) expect(fileIn(out, 'network')).toMatchObject({ broke: 0, findings: [] });
  }, 100_000);

  test('gives each run that reproduces a failure its own timeout @slow', async () => {
    await searchHere(
      'steady.ts',
      ...common,
      '--bail',
      '--timeout',
      '2s',
      '--pages',
      'quick',
      '--out',
      join(folder, 'steady'),
    );
    expect(fileIn('steady').findings).toMatchObject([{ property: 'n1 is never down', repro: {} }]);
  });

  test('prints its findings when its files cannot be written @slow', () => {
    mkdirSync(join(folder, 'blocked/beats-x-crashes-random.search.json'), { recursive: true });
    const { code, out, err } = search('sound.ts', ...common, '--schedules', '20', '--out', 'blocked');
    expect(code).toBe(2);
    expect(out).toMatch(/✗ n1 is never down.*\n.*\n[^]*replay {3}orrery run sound\.ts --seed x\/\d+ --faults '\[\{/);
    expect(err).toMatch(/orrery: output: got .*it is a folder/);
  });

  test('has no more workers than schedules @slow', async () => {
    const { err } = await searchHere(
      'sound.ts',
      '--schedules',
      '1',
      '--jobs',
      '100',
      '--verbose',
      '--out',
      join(folder, 'few'),
    );
    expect(err).toContain('· 1 schedule · 1 worker\n');
  });

  test('stops on Ctrl-C during the determinism check @slow', async () => {
    const child = startOrrery(
      [
        'search',
        'hangs.ts',
        '--seed',
        'x',
        '--jobs',
        '1',
        '--profile',
        'network',
        ...RANDOM,
        '--schedules',
        '3',
        '--check-determinism',
        '--out',
        'hangs',
      ],
      { cwd: folder, env },
    );
    child.stderr.on('data', (text: Buffer) => {
      if (text.toString().includes('repeating')) setTimeout(() => child.kill('SIGINT'), 500);
    });
    expect(await new Promise((done) => child.on('close', done))).toBe(130);
    expect(fileIn('hangs', 'network')).toMatchObject({ schedules: 3 });
  });

  test.each([
    ['/dev/null/x', 'a part of the path is a file, not a folder'],
    ['/proc/foo', 'no such file'],
  ])('does not start if its output is unwritable: --out %s @slow', async (out, why) => {
    for (const order of [[], ['--order', 'pct']]) {
      expect(await attempt(['search', 'split-brain', '--out', out, ...order])).toEqual({
        code: 2,
        out: [],
        err: `orrery: --out: got "${out}", expected a writable folder (${why})`,
      });
    }
  });
});

test('keeps a finding in programs if the run for its report hangs @slow', () => {
  // The recording hangs during shrinking, and again for the report. It uses no CPU.
  const text = BEATS.replace('TROUBLE', 'if (world.keepsTrace) sleep(1e9)').replace(
    'return {};',
    'return machines(world, { db: redis() });',
  );
  writeFileSync(join(folder, 'unreported.ts'), `import { machines, redis } from 'orrery/programs';${text}`);
  const { code } = search('unreported.ts', ...common, '--bail', '--timeout', '8s', '--out', 'unreported');
  expect(code).toBe(1);
  const files = readdirSync(join(folder, 'unreported'));
  expect(files).toContain('last.repro.json');
  expect(files.filter((name) => name.endsWith('.html'))).toEqual(['beats-x-crashes-random.search.html']);
}, 110_000);
