import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { main } from '../../cli/main.ts';
import { attempt } from '../support/attempt-command.ts';
import { parseSearchFile, type SearchFile } from '../../harness/search/search-file.ts';
import { PROFILES, type SearchSummary } from '../../sim/index.ts';
import { runOrrery, startOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('search');

/** Fails when two of its nodes are down at the same time, and in a different way when another node is paused. */
const PAIR = `
import { always, count, defineScenario, holds, s, type RunView } from 'orrery';
interface Beats { beats: number }
let earlier = 0;
const down = (view: RunView, id: string): boolean => ['crashed', 'restarting'].includes(view.node(id).status);
export default defineScenario({
  name: 'pair',
  question: 'Are two nodes ever down at the same time?',
  params: { nodes: count(5, { min: 3, max: 9 }) },
  duration: s(4),
  recovery: false,
  expect: holds(),
  build({ world, params }) {
    const begin = LEAK;
    for (const ref of world.refs<object>('n', params.nodes)) {
      world.node<Beats, object>(ref, {
        actor: {
          role: 'server',
          init: () => ({ beats: begin }),
          start: (_state, ctx) => ctx.setTimer('beat', 100_000),
          timers: { beat(state, ctx) { state.beats++; ctx.setTimer('beat', 100_000); } },
        },
      });
    }
    return {};
  },
  checks: () => [
    always('n1 and n2 are never down together', (view) => !(down(view, 'n1') && down(view, 'n2'))),
    always('n3 is never paused', (view) => view.node('n3').status !== 'paused'),
  ],
});
`;

/**
 * Two clients each read, increment and write. With bounded latency there are 9 events in two chains, which gives 126
 * orders.
 */
const TALLY = `
import { always, defineActor, defineScenario, eventually, flag, holds, ms, s, type NodeRef } from 'orrery';
interface Cell {
  get(payload: object): { value: number };
  set(payload: { value: number }): object;
  add(payload: object): object;
}
const cell = defineActor<{ value: number }, Cell>({
  role: 'cell',
  init: () => ({ value: 0 }),
  on: {
    get: (state) => ({ value: state.value }),
    set(state, { value }) { state.value = value; return {}; },
    add(state) { state.value += 1; return {}; },
  },
});
const adder = (to: NodeRef<Cell>, begin: number, atOnce: boolean) =>
  defineActor<{ done: boolean }, object>({
    role: 'adder',
    init: () => ({ done: false }),
    start: (_state, ctx) =>
      void ctx.spawn(
        (function* () {
          yield* ctx.sleep(begin);
          if (atOnce) yield* ctx.call(to, 'add', {}, { timeout: s(5) });
          else {
            const { value } = yield* ctx.call(to, 'get', {}, { timeout: s(5) });
            yield* ctx.call(to, 'set', { value: value + 1 }, { timeout: s(5) });
          }
          ctx.update((state) => { state.done = true; });
        })(),
      ),
  });
export default defineScenario({
  name: 'tally',
  question: 'Does the cell count each adder?',
  params: { atOnce: flag(false) },
  duration: s(10),
  recovery: false,
  expect: holds(),
  build({ world, params }) {
    const to = world.node('cell', { actor: cell });
    const adders = world.refs<object>('a', 2);
    for (const [i, ref] of adders.entries()) world.node(ref, { actor: adder(to, ms(20) * i, params.atOnce) });
    return { to, adders };
  },
  checks: ({ to, adders }) => [
    always('each adder counts', (view) => {
      const done = adders.filter((ref) => view.state<{ done: boolean }>(ref)?.done).length;
      return (view.state<{ value: number }>(to)?.value ?? 0) >= done;
    }),
    eventually('the cell is past counting', (view) => view.state<{ value: number }>(to)?.value === 3, { within: s(9) }),
  ],
});
`;

beforeAll(() => {
  writeFileSync(join(folder, 'pair.ts'), PAIR.replace('LEAK', '0'));
  writeFileSync(join(folder, 'tally.ts'), TALLY);
  writeFileSync(join(folder, 'leak.ts'), PAIR.replace('LEAK', 'earlier++'));
});

const { GITHUB_ACTIONS: _, ...env } = process.env;

function orrery(...args: string[]): { code: number | null; out: string; err: string } {
  const options = { cwd: folder, env } as const;
  const { status, stdout, stderr } = runOrrery(args, options);
  return { code: status, out: stdout, err: stderr };
}

/** Returns the output of a replay. It runs in this process to save the start-up time. */
const replayed = async (path: string): Promise<string> =>
  (await attempt(['replay', join(folder, path)])).out.join('\n');

/** For tests that need particular schedules. */
const RANDOM = ['--strategy', 'random'];

const summaryIn = (path: string): SearchSummary =>
  JSON.parse(readFileSync(join(folder, path), 'utf8')) as SearchSummary;

describe('orrery search', () => {
  test('gives the same result for any number of workers, finds the failures and shrinks them @slow', async () => {
    const common = [
      'search',
      'pair.ts',
      '--seed',
      'y',
      '--schedules',
      '60',
      '--profile',
      'crashes',
      '--profile',
      'zones',
    ];
    const one = orrery(...common, '--jobs', '1', '--out', 'one');
    const two = orrery(...common, '--jobs', '2', '--out', 'two');
    expect(one.code).toBe(1);
    expect(one.err).toContain('seed y · pair');
    expect(two.out).toBe(one.out.replaceAll('one/', 'two/'));
    expect(readFileSync(join(folder, 'two/pair-y-crashes-zones.search.json'))).toEqual(
      readFileSync(join(folder, 'one/pair-y-crashes-zones.search.json')),
    );
    const { schedules, findings } = summaryIn('one/pair-y-crashes-zones.search.json');
    expect(schedules).toBe(60);
    expect(summaryIn('one/pair-y-crashes-zones.search.json').strategy).toBe('alternate');
    const both = findings.filter(({ property }) => property === 'n1 and n2 are never down together');
    expect(both.length).toBeGreaterThan(0);
    for (const { schedule, necessity } of both) {
      expect(schedule.length).toBeLessThanOrEqual(2);
      expect(necessity.map(({ without }) => without)).toEqual(schedule.map(() => 'passes'));
    }
    const commands = [...one.out.matchAll(/replay {3}orrery replay (\S+)/g)].map(([, path]) => path as string);
    const pages = [...one.out.matchAll(/report {3}(\S+)/g)].map(([, path]) => path as string);
    expect(commands).toHaveLength(findings.length);
    expect(await replayed(commands[0] as string)).toContain('replay: identical');
    expect(await replayed(pages[0] as string)).toContain('replay: identical');
    const page = readFileSync(join(folder, 'one/pair-y-crashes-zones.search.html'), 'utf8');
    expect(page.includes('<script')).toBe(false);
    const linked = [...page.matchAll(/href="([^"#]*)"/g)].map(([, path]) => `one/${path}`);
    expect([...new Set(linked)]).toEqual(pages);
  });

  test('merged shards equal an unsharded search, and a shard cannot be merged twice @slow', async () => {
    const common = ['search', 'pair.ts', '--seed', 'y', '--schedules', '25', '--jobs', '1', '--profile', 'crashes'];
    orrery(...common, '--out', 'whole');
    orrery(...common, '--shard', '1/2', '--out', 'parts');
    orrery(...common, '--shard', '2/2', '--out', 'parts');
    const first = 'parts/pair-y-crashes-1of2.search.json';
    const second = 'parts/pair-y-crashes-2of2.search.json';
    const { code, out } = orrery('merge', first, second, '--out', 'merged.search.json');
    expect(code).toBe(1);
    const merged = summaryIn('merged.search.json');
    const whole = summaryIn('whole/pair-y-crashes.search.json');
    // Each file stores the scenario's path relative to itself.
    const seen = ({ findings, ...rest }: SearchSummary) => ({
      ...rest,
      file: 0,
      parts: 0,
      findings: findings.map((finding) => ({ ...finding, repro: { ...finding.repro, file: 0 } })),
    });
    expect(seen(merged)).toEqual(seen(whole));
    expect(out).toContain('25 schedules');
    expect(existsSync(join(folder, 'merged.search.html'))).toBe(true);
    const [, repro = ''] = /replay {3}orrery replay (\S+)/.exec(out) ?? [];
    expect(await replayed(repro)).toContain('replay: identical');
    expect(orrery('merge', first, first)).toMatchObject({
      code: 2,
      err: expect.stringContaining('shard: got "1/2", expected each shard only once'),
    });
    expect(orrery('merge', first, '--json').err).toContain('1 of 2 shards');
    const shard = summaryIn(first);
    for (const field of Object.keys(shard)) {
      expect(() => parseSearchFile({ ...shard, [field]: null }, 'a.json')).toThrow(`a.json: ${field}: got null`);
    }
  });

  test('merge reports an interrupted search, and reads files from version 0.1.0 @slow', () => {
    const {
      name: _,
      changed: _changed,
      strategy: _strategy,
      record: _record,
      ...file
    } = summaryIn('parts/pair-y-crashes-1of2.search.json') as SearchFile;
    const write = (path: string, part: object): void =>
      writeFileSync(
        join(folder, path),
        JSON.stringify({ ...file, findings: [], violated: 0, broke: 0, parts: [part] }),
      );
    write('cut.search.json', { number: 1, of: 2, planned: 10_000, interrupted: true });
    write('old.search.json', { number: 2, of: 2 });
    const { code, out } = orrery('merge', 'cut.search.json', 'old.search.json', '--out', 'both.search.json');
    expect(out).toMatch(/26 schedules, interrupted: /);
    expect(code).toBe(130);
    expect(orrery('merge', 'cut.search.json').out).toContain('13 of 10,000 schedules, interrupted, 1 of 2 shards: ');
    expect(orrery('merge', 'old.search.json').code).toBe(0);
  });

  test('stops at the first failure with --bail @slow', () => {
    const { out } = orrery(
      'search',
      'pair.ts',
      '--seed',
      'x',
      '--bail',
      '--json',
      '--no-minimise',
      '--jobs',
      '2',
      ...RANDOM,
    );
    const { schedules, violated, findings } = JSON.parse(out) as SearchSummary;
    expect(violated).toBe(1);
    expect(findings[0]?.index).toBe(schedules - 1);
    expect(findings[0]?.schedule).toEqual(findings[0]?.drawn);
  });

  test('a check that throws is an error of the scenario @slow', () => {
    const broken = PAIR.replace('LEAK', '0').replace("!== 'paused'", "!== 'paused' || boom()");
    writeFileSync(join(folder, 'broken.ts'), `${broken}\nfunction boom(): never { throw new Error('boom'); }\n`);
    const { code, out, err } = orrery(
      'search',
      'broken.ts',
      '--seed',
      'x',
      '--schedules',
      '20',
      '--profile',
      'crashes',
      ...RANDOM,
    );
    expect(code).toBe(2);
    expect(err).toMatch(/broken\.ts:\d+: the check “.*”, at .* threw Error: boom/);
    expect(out).not.toContain('the run ends without an error');
  });

  test('shows when a failure became inevitable in the terminal, the search file and the report @slow', () => {
    const common = ['search', 'pair.ts', '--seed', 'x', '--schedules', '20', '--profile', 'crashes', ...RANDOM];
    const { out } = orrery(...common, '--jobs', '2', '--futures', '2', '--out', 'futures');
    expect(out).toMatch(/[▁-█]{9} {2}\w.*\n.*9 points from 0\.0000 s to \d+\.\d+ s, 2 runs each/);
    const [finding] = summaryIn('futures/pair-x-crashes-random.search.json').findings;
    expect(finding?.inevitability).toMatchObject({ runs: 18, complete: true });
    const page = readFileSync(join(folder, 'futures/pair-x-crashes-random.search.html'), 'utf8');
    expect(page).toContain('resampled from');
    expect(page).toContain('</svg>');
    expect(readFileSync(join(folder, 'futures/pair-x-crashes-random.search.md'), 'utf8')).toContain('| 0.0000 s |');
  });

  test('its help names every profile', () => {
    const help = orrery('search', '--help').out.replace(/\s+/g, ' ');
    expect(help).toContain(`Fault profile: ${Object.keys(PROFILES).join(', ')}.`);
  });

  test('exits with code 4 if no fault applies to the scenario @slow', () => {
    const spared = PAIR.replace('LEAK', '0').replace('false,', 'false, nemesis: { limits: { families: [] } },');
    writeFileSync(join(folder, 'spared.ts'), spared);
    expect(orrery('search', 'spared.ts', '--profile', 'crashes')).toMatchObject({
      code: 4,
      err: expect.stringContaining('no fault in the profile crashes applies to spared.ts'),
    });
  });

  test('Ctrl-C stops an unlimited search and keeps its findings @slow', async () => {
    const child = startOrrery(
      [...['search', 'pair.ts', '--seed', 'x', '--time', '1h', '--jobs', '2', '--out', 'cut'], ...RANDOM],
      { cwd: folder, env },
    );
    let out = '';
    child.stdout.on('data', (text: Buffer) => void (out += text.toString()));
    let interrupted = false;
    child.stderr.on('data', (text: Buffer) => {
      if (interrupted || !/ [1-9]\d* finding/.test(text.toString())) return;
      interrupted = child.kill('SIGINT');
    });
    const code = await new Promise((done) => child.on('close', done));
    expect(code).toBe(130);
    expect(out).toContain('is never paused  at ');
    expect(summaryIn('cut/pair-x-random.search.json').findings.length).toBeGreaterThan(0);
    expect(readdirSync(join(folder, 'cut')).filter((name) => name.endsWith('.repro.json')).length).toBeGreaterThan(1);
  });

  test('the determinism check detects state that leaks between runs, and passes otherwise @slow', () => {
    const common = ['--seed', 'z', '--schedules', '4', '--jobs', '1', '--check-determinism', '--no-minimise'];
    const leaky = orrery('search', 'leak.ts', ...common, '--out', 'leaky');
    expect(leaky.code).toBe(5);
    const reports = readdirSync(join(folder, 'leaky')).filter((name) => /search\.(md|html)$/.test(name));
    expect(reports).toHaveLength(2);
    for (const name of reports) expect(readFileSync(join(folder, 'leaky', name), 'utf8')).toContain('reused worker');
    expect(leaky.out).toMatch(/✗ not deterministic {2}schedule \d+ diverges in a fresh worker/);
    expect(leaky.out).toMatch(
      /event \d+ is the first that differs\n.*reused worker .*"beats".*\n.*fresh worker .*"beats"/,
    );
    expect(orrery('search', 'pair.ts', ...common).out).toContain('✓ deterministic: 4 schedules');
  });

  test.each([
    [['search'], 2, 'search needs a scenario'],
    [['search', 'split-brian'], 2, 'did you mean split-brain?'],
    [['search', 'split-brain', '--shedules', '3'], 2, 'did you mean --schedules?'],
    [['search', 'split-brain', '--schedules', '0'], 2, '--schedules: got 0, expected an integer of at least 1'],
    [['search', 'split-brain', '--jobs', '1.5'], 2, '--jobs: got 1.5'],
    [['search', 'split-brain', '--time', 'soon'], 2, '--time: got "soon"'],
    [['search', 'split-brain', '--shard', '3/2'], 2, '--shard: got "3/2"'],
    [['search', 'split-brain', '--profile', 'crash'], 2, '--profile: got "crash", expected one of crashes'],
    [['search', 'split-brain', '--param', 'nodes=many'], 2, 'params.nodes: got "many"'],
    [['search', 'split-brain', '--futures', '-1'], 2, '--futures: got -1, expected an integer of at least 0'],
    [['search', 'split-brain', '--time', '0s'], 2, '--time: got "0s", expected a duration above 0'],
    [['search', 'split-brain', '--budget', 'x'], 2, '--budget: got'],
    [['search', 'split-brain', '--drops', '1'], 2, '--drops needs --order'],
    [['search', 'split-brain', '--liveness'], 2, '--liveness needs --order'],
    [['search', 'split-brain', '--order', 'dfs'], 2, '--order: got "dfs", expected one of random, pct, exhaustive'],
    [['search', 'split-brain', '--order', 'pct', '--profile', 'mixed'], 2, '--profile cannot be combined with --order'],
    [['search', 'split-brain', '--order', 'random', '--depth', '2'], 2, '--depth needs --order pct'],
    [['search', 'split-brain', '--random-values', '8'], 2, '--random-values needs --order'],
    [['search', 'split-brain', '--order', 'pct', '--no-prune'], 2, '--no-prune needs --order exhaustive'],
    [
      ['search', 'split-brain', '--order', 'pct', '--depth', '0'],
      2,
      '--depth: got 0, expected an integer of at least 1',
    ],
    [['search', 'split-brain', '--order', 'pct', '--latency', '5ms..1ms'], 2, '--latency: got "5ms..1ms"'],
    [['search', 'split-brain', '--order', 'pct', '--faults', 'no.json'], 2, '--faults: got "no.json"'],
    [['search', 'split-brain*'], 2, 'expected one scenario, not 2: split-brain, split-brain-fenced'],
    [['merge', 'none.search.json'], 2, 'search file: got "none.search.json", expected a readable file'],
    [['merge', 'package.json'], 2, 'package.json: schemaVersion'],
  ])('%j exits with code %i and one line @slow', async (args, code, message) => {
    const err: string[] = [];
    const terminal = { out: () => undefined, err: (line: string) => void err.push(line), colour: false };
    expect(await main(args, terminal)).toBe(code);
    expect(err).toEqual([expect.stringContaining(message)]);
  });
});

/** After a restart, the actor samples from an empty list. */
const EMPTY_DRAW = `
import { defineActor, defineScenario, holds } from 'orrery';
const worker = defineActor<object, object>({
  role: 'worker',
  init: () => ({}),
  recover(_disk, ctx) {
    const none: string[] = [];
    ctx.random.int(none.length);
    return {};
  },
});
export default defineScenario({
  name: 'empty-draw',
  question: 'Is a bad value of an actor a finding?',
  duration: '10s',
  build: ({ world }) => ({ n: world.node('n1', { actor: worker }) }),
  checks: () => [],
  expect: holds(),
});
`;

test('an invalid value in an actor is a finding with the node, action and line, and the search continues @slow', () => {
  writeFileSync(join(folder, 'empty-draw.ts'), EMPTY_DRAW);
  const { code, out } = orrery(
    'search',
    'empty-draw.ts',
    '--seed',
    '1',
    '--schedules',
    '6',
    '--profile',
    'crashes',
    ...RANDOM,
  );
  expect(code).toBe(1);
  expect(out).toMatch(/empty-draw\.ts:8: n1 \(worker\), booting at .* threw ConfigError: n: got 0/);
  expect(out).toMatch(/6 schedules: .*ended with an error/);
});

describe('orrery search --order @slow', () => {
  const common = ['search', 'tally.ts', '--seed', '1', '--latency', '..50ms'];

  test('explores every order, reports the failure closest to the default order, and replays it', async () => {
    const { code, out } = orrery(...common, '--order', 'exhaustive', '--no-prune', '--out', 'orders');
    expect(code).toBe(1);
    expect(out).toContain('✗ each adder counts  seed 1  at 0.0200 s  in 100 of 126 orders');
    expect(out).toMatch(/order {4}1 deviation\n +wake of a2 \(a2@1\) comes before set a1→cell \(a1→cell#2\)/);
    expect(out).toContain('  complete: every order');
    const [, repro = ''] = /replay {3}orrery replay (\S+)/.exec(out) ?? [];
    const [, page = ''] = /report {3}(\S+)/.exec(out) ?? [];
    expect(await replayed(repro)).toContain('replay: identical');
    expect(await replayed(page)).toContain('replay: identical');
    const name = page.replace(/-1\.html$/, '');
    expect(name).toMatch(/^orders\/tally-1-exhaustive-\w+\.orders$/);
    const index = readFileSync(join(folder, `${name}.html`), 'utf8');
    expect(index).toContain(`href="${page.replace('orders/', '')}"`);
    expect(index.includes('<script')).toBe(false);
    expect(readFileSync(join(folder, `${name}.md`), 'utf8')).toContain('wake of a2');
    expect(orrery('replay', `${name}.json`)).toMatchObject({
      code: 2,
      err: expect.stringContaining('expected the repro of one finding'),
    });
  });

  test('reports that a correct design holds in every order, and never calls random orders exhaustive', () => {
    const sound = orrery(...common, '--param', 'atOnce=true', '--order', 'exhaustive', '--json', '--out', 'sound');
    expect(sound.code).toBe(0);
    expect(JSON.parse(sound.out)).toMatchObject({ complete: true, violated: 0, kind: 'orders', file: '../tally.ts' });
    const drawn = orrery(...common, '--order', 'pct', '--depth', '2', '--runs', '40', '--out', 'sound');
    expect(drawn.code).toBe(1);
    expect(drawn.out).toContain('40 orders (pct, depth 2)');
    expect(drawn.out).toMatch(/not complete: .* bug of depth 2 with a probability of at least 1 in \d+/);
    const bounded = orrery(...common, '--order', 'exhaustive', '--deviations', '0', '--out', 'sound');
    expect(bounded).toMatchObject({ code: 0, out: expect.stringContaining('more orders exist beyond them') });
  });

  test('does not report unevaluated liveness checks as held, and evaluates them with --liveness', () => {
    const once = [...common, '--param', 'atOnce=true', '--order', 'exhaustive', '--out', 'progress'];
    const safety = orrery(...once);
    expect(safety.out).toMatch(/orders \(exhaustive\): \d+ held, liveness not checked/);
    expect(safety.out).toContain('not evaluated   the cell is past counting: use --liveness');
    const all = orrery(...once, '--liveness');
    expect(all.code).toBe(1);
    expect(all.out).toContain('✗ the cell is past counting');
    expect(all.out).not.toContain('not evaluated');
  });

  test('accepts --faults, and stops when its time is up', () => {
    const faults = '[{"kind":"crash","node":"a2","at":"10ms"}]';
    const crashed = orrery(...common, '--order', 'exhaustive', '--faults', faults, '--json', '--out', 'crashed');
    expect(JSON.parse(crashed.out)).toMatchObject({ complete: true, violated: 0, schedule: [{ kind: 'crash' }] });
    const unknown = orrery(...common, '--order', 'random', '--faults', faults.replace('a2', 'a9'), '--out', 'crashed');
    expect(unknown).toMatchObject({ code: 2, err: expect.stringContaining('a9') });
    const timed = orrery(...common, '--order', 'random', '--runs', '100000000', '--time', '300ms', '--out', 'timed');
    expect(timed.out).toContain('not complete: stopped early');
  });
});
