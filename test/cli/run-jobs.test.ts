import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery, startOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('test');

beforeAll(() => {
  writeFileSync(join(folder, 'many.ts'), MANY);
});

/** Short scenarios. `tick` is the handler of each timer tick. */
const MANY = `
import { always, defineScenario, holds, s, violates } from 'orrery';
const ticking = (name, expect, tick) => defineScenario({
  name,
  question: 'Does it tick?',
  duration: s(1),
  recovery: false,
  expect,
  build({ world }) {
    const node = world.node('n', {
      actor: {
        role: 'ticker',
        init: () => ({ ticks: 0 }),
        start: (_state, ctx) => ctx.setTimer('tick', 100_000),
        timers: { tick(state, ctx) { state.ticks++; tick(state); ctx.setTimer('tick', 100_000); } },
      },
    });
    return { node };
  },
  faults: () => [],
  checks: ({ node }) => [always('few ticks', (view) => (view.state(node)?.ticks ?? 0) < 5)],
});
const nothing = () => {};
console.log('loaded');
export default [
  ticking('caught', violates('few ticks'), nothing),
  ticking('unmet', holds(), nothing),
  ticking('talking', violates('few ticks'), ({ ticks }) => console.log('tick', ticks)),
  ticking('throwing', holds(), () => { throw new Error('boom'); }),
  ticking('leaving', holds(), () => process.exit(7)),
  ticking('last', violates('few ticks'), nothing),
];
`;

/** Scenarios that wrongly use host timers and promises. */
const HOST = `
import { always, defineScenario, holds, s } from 'orrery';
const scenario = (name, parts) => defineScenario({
  name,
  question: 'Is it told?',
  duration: s(1),
  recovery: false,
  expect: holds(),
  build: ({ world }) => void world.node('n', { actor: { role: 'idle', init: () => ({}) } }),
  checks: () => [always('fine', () => true)],
  ...parts,
});
setInterval(() => {}, 1000);
export default [
  scenario('waiting', { build: async () => ({}) }),
  scenario('no-list', { checks: () => always('fine', () => true) }),
  scenario('ticking', { build: () => ({ timer: setInterval(() => {}, 1000) }) }),
  scenario('leaving', { build: () => process.exit(0) }),
  scenario('losing', { build: ({ world }) => void [world.node('n', { actor: { role: 'idle', init: () => ({}) } }), (async () => { throw new Error('lost'); })()] }),
  scenario('sound', { harmlessCallbacks: ['setInterval()'] }),
];
`;

interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
  /** The file contents by name, with wall-clock measurements removed. */
  readonly files: Readonly<Record<string, string>>;
}

/** Runs the built command line in a new subfolder of the folder with the scenario file. */
function orrery(...args: readonly string[]): Ended {
  const cwd = mkdtempSync(join(folder, 'run-'));
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const { status, stdout, stderr } = runOrrery(args, {
    cwd,
    // A small heap makes an out-of-memory scenario fail quickly.
    env: { ...env, NODE_OPTIONS: '--max-old-space-size=400' },
    timeout: 60_000,
  });
  const names = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter((name) => /\.\w+$/.test(name));
  const files = names.toSorted().map((name) => {
    const text = readFileSync(join(cwd, name), 'utf8');
    return [name, text.replace(/"elapsedMs":\s*[\d.e-]+/g, '').replace(/data-name="took">[^<]*</g, '')];
  });
  return { code: status, out: stdout, err: stderr, files: Object.fromEntries(files) as Record<string, string> };
}

let ended: Ended | undefined;
const manyOnTwo = (): Ended => (ended ??= orrery('run', '../many.ts', '--jobs', '2'));

describe('several scenarios', () => {
  test('give the same lines, files and exit code on any number of threads @slow', () => {
    const [one, three] = ['1', '3'].map((jobs) =>
      orrery('run', '../many.ts', '--jobs', jobs, '-r', 'list', '-r', 'html', '-r', 'json=all.json'),
    );
    expect(Object.keys(one?.files ?? {})).toEqual(
      expect.arrayContaining(['all.json', 'orrery-report/index.html', 'orrery-report/last.repro.json']),
    );
    expect(three).toEqual(one);
  });

  test('give the same list and index with abridged and with full results @slow @long', () => {
    // One loses a write, one reports node metrics, and one passes.
    const words = ['run', 'split-brain', 'wal-corruption', 'two-tabs*', '--pages', 'quick', '-r', 'list', '-r', 'html'];
    const brief = orrery(...words);
    const whole = orrery(...words, '-r', 'junit=all.xml');
    expect(brief.out).toBe(whole.out);
    expect(brief.files['orrery-report/index.html']).toMatch(/held over [1-9][\d,]* operations|acknowledged/);
    expect(brief.files['orrery-report/index.html']).toBe(whole.files['orrery-report/index.html']);
  });

  test('continue when one throws or exits, which is reported with its line @slow', () => {
    const { code, out } = manyOnTwo();
    const line = (text: string): number => MANY.split('\n').findIndex((row) => row.includes(text)) + 1;
    expect(code).toBe(2);
    expect(out).toContain(`many.ts:${line("Error('boom')")}: n (ticker), timer tick, at 0.1000 s threw Error: boom`);
    expect(out).toContain(`many.ts:${line('process.exit(7)')}: n (ticker), timer tick, at 0.1000 s threw`);
    expect(out).toContain('process.exit(7) would end the other scenarios too');
    expect(out).toContain('✓ last');
  });

  test('print their own output after their result line, and load-time output only once @slow', () => {
    const { out } = manyOnTwo();
    const lines = out
      .split('\n')
      .map((line) => line.replace(/^ +stdout .* s +n +/, ''))
      .filter((line) => /^(loaded|tick|[✓✗!])/.test(line));
    const talking = lines.findIndex((line) => line.startsWith('✓ talking'));
    expect(lines.filter((line) => line === 'loaded')).toHaveLength(1);
    expect(lines.slice(talking + 1, talking + 11)).toEqual(Array.from({ length: 10 }, (_, i) => `tick ${i + 1}`));
  });

  test.each(['1', '2'])('are all reported when some use host timers or promises (threads: %s) @slow', (jobs) => {
    writeFileSync(join(folder, 'host.ts'), HOST);
    const outputs = ['list', 'json=all.json', 'junit=all.xml', 'html'].flatMap((reporter) => ['-r', reporter]);
    const { code, out, files } = orrery('run', '../host.ts', '--jobs', jobs, ...outputs);
    expect(code).toBe(2);
    expect(out).toContain('build: got "a promise"');
    expect(out).toContain('scenario no-list: checks: got {');
    expect(out).toMatch(/host\.ts:\d+: build threw Error: setInterval\(\) would fire after the run has ended/);
    expect(out).toMatch(/host\.ts:\d+: build threw Error: process\.exit\(0\) would end the other scenarios too/);
    expect(out).toMatch(/host\.ts:\d+: unhandled promise rejection: Error: lost/);
    expect(out).toContain('✓ sound');
    expect(Object.keys(files)).toEqual(expect.arrayContaining(['all.json', 'all.xml', 'orrery-report/index.html']));
  });

  test('continue when one never returns @slow', () => {
    writeFileSync(join(folder, 'stuck.ts'), MANY.replace('process.exit(7)', '{ for (;;); }'));
    const { code, out } = orrery('run', '../stuck.ts', '--jobs', '1', '--timeout', '1s');
    expect(code).toBe(2);
    expect(out).toMatch(/did not end within 1s: .* on n at 0\.1000 s, in \.\.\/stuck\.ts:\d+/);
    expect(out).toContain('✓ last');
  });

  test('continue when the thread of one dies @slow', () => {
    writeFileSync(join(folder, 'dying.ts'), MANY.replace('process.exit(7)', 'process.reallyExit(7)'));
    const { code, out } = orrery('run', '../dying.ts', '--jobs', '2');
    expect(code).toBe(2);
    expect(out).toContain('the run ended its process');
    expect(out).toContain('✓ last');
  });

  test('report an error without crashing the command when one runs out of memory @slow', () => {
    writeFileSync(
      join(folder, 'eating.ts'),
      MANY.replace('process.exit(7)', '{ for (const all = []; ; ) all.push(Array(1e6).fill(1.5)); }'),
    );
    const { code, out } = orrery('run', '../eating.ts', '--jobs', '1');
    expect(code).toBe(2);
    expect(out).toContain('used up the memory');
    expect(out).toContain('✓ last');
  });

  test('exit with code 130 on Ctrl-C, and leave no partial files @slow', async () => {
    const cwd = join(folder, 'interrupted');
    mkdirSync(cwd);
    const child = startOrrery(['run', 'canary', 'rebalance*', '-r', 'list', '-r', 'html', '--jobs', '2'], {
      cwd,
    });
    child.stdout.once('data', () => child.kill('SIGINT'));
    const code = await new Promise((done) => child.on('exit', done));
    expect(code).toBe(130);
    const names = readdirSync(join(cwd, 'orrery-report'));
    expect(names.filter((name) => name.startsWith('.'))).toEqual([]);
    for (const name of names.filter((one) => one.endsWith('.html')))
      expect(readFileSync(join(cwd, 'orrery-report', name), 'utf8')).toMatch(/<\/html>\n$/);
  });

  test('keep the exit code of the verdict when stdout is closed @slow', async () => {
    const child = startOrrery(['run', 'many.ts#caught', 'many.ts#unmet', '--jobs', '1'], {
      cwd: folder,
    });
    child.stdout.once('data', () => child.stdout.destroy());
    expect(await new Promise((done) => child.on('exit', done))).toBe(1);
  });

  test('keep stdout machine-readable under GitHub Actions @slow', () => {
    const env = { ...process.env, GITHUB_ACTIONS: 'true' };
    const options = { cwd: folder, env } as const;
    const { stdout, stderr } = runOrrery(['run', 'many.ts#unmet', '--json'], options);
    expect(stdout.slice(stdout.indexOf('{'))).toBe(
      `${JSON.stringify(JSON.parse(stdout.slice(stdout.indexOf('{'))), null, 2)}\n`,
    );
    expect(stderr).toContain('::error title=unmet');
  });

  test('need at least one thread', async () => {
    expect(await attempt(['run', 'split-brain', '--jobs', '0'])).toMatchObject({
      code: 2,
      err: expect.stringContaining('--jobs: got 0, expected an integer of at least 1'),
    });
  });
});
