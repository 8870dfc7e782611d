import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import { VERSION } from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('test');

interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Runs the built command line in a temporary folder, as a user would. */
const orrery = (...args: string[]): Ended => orreryIn('.', ...args);

/** Runs the built command line in a subfolder. */
function orreryIn(inner: string, ...args: string[]): Ended {
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const { status, stdout, stderr } = runOrrery(args, { cwd: join(folder, inner), env });
  return { code: status, out: stdout, err: stderr };
}

const file = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return name;
};

const MINE = `
import { always, count, crash, defineScenario, holds, s, violates, type NodeRef } from 'orrery';
import { text } from './part.js';
enum Speed { Slow = 1, Fast = 2 }
interface Ticker { ticks: number }
export default defineScenario({
  name: 'mine',
  question: text,
  params: { most: count(100) },
  duration: s(1),
  recovery: false,
  expect: ({ most }) => (most < 20 ? violates('few ticks') : holds()),
  build({ world }) {
    const node: NodeRef<object> = world.node<Ticker, object>('n', {
      actor: {
        role: 'ticker',
        init: () => ({ ticks: 0 }),
        start: (_state, ctx) => ctx.setTimer('tick', 25_000),
        timers: { tick(state, ctx) { state.ticks += Speed.Slow; ctx.setTimer('tick', 25_000); } },
      },
    });
    return { node };
  },
  faults: ({ node }) => [crash({ node, at: s(0.9), for: '50ms' })],
  checks: ({ node, params }) => [always('few ticks', (view) => (view.state<Ticker>(node)?.ticks ?? 0) < params.most)],
});
`;

describe('the built command line', () => {
  test('prints --version without loading anything else', () => {
    expect(orrery('--version')).toEqual({ code: 0, out: `${VERSION}\n`, err: '' });
  });

  test('runs a TypeScript file from the user’s folder @slow', () => {
    file('part.ts', `export const text: string = 'Does it tick?';`);
    file('mine.ts', MINE);
    const held = orrery('run', 'mine.ts');
    expect(held).toMatchObject({ code: 0, err: expect.stringContaining('seed mine') });
    expect(held.out).toContain('✓ mine');
    const caught = orrery('run', 'mine.ts', '--param', 'most=10', '--seed', 'abc');
    expect(caught).toMatchObject({ code: 0, err: expect.stringContaining('seed abc') });
  });

  test('exits with code 1 on an unexpected outcome, and writes a repro that replays identically @slow', () => {
    file('part.ts', `export const text: string = 'Does it tick?';`);
    file('unmet.ts', MINE.replace('most < 20', 'most < 0'));
    const run = orrery('run', 'unmet.ts', '--param', 'most=10');
    expect(run.code).toBe(1);
    const command = /orrery replay (\S+)/.exec(run.out)?.[1] as string;
    expect(existsSync(join(folder, command))).toBe(true);
    expect(orrery('replay', command)).toMatchObject({ code: 0, out: expect.stringContaining('replay: identical') });
    expect(orrery('replay', 'last')).toMatchObject({ code: 0 });
    file('unmet.ts', MINE.replace('most < 20', 'most < 0').replace('25_000', '26_000').replace('25_000', '26_000'));
    expect(orrery('replay', 'last')).toMatchObject({
      code: 5,
      out: expect.stringContaining('same verdict, different trace'),
    });
    file('unmet.ts', MINE.replace('Speed.Slow', '0'));
    expect(orrery('replay', 'last')).toMatchObject({ code: 5, out: expect.stringContaining('passes now') });
    expect(orrery('replay', 'last').err).toContain('code has changed');
  });

  test('names the source line when user code throws, and still writes the reports @slow', () => {
    file('part.ts', `export const text: string = 'Does it tick?';`);
    file('boom.ts', MINE.replace('state.ticks += Speed.Slow', 'throw new Error("boom")'));
    const line = MINE.split('\n').findIndex((text) => text.includes('Speed.Slow; ctx')) + 1;
    expect(orrery('run', 'boom.ts')).toMatchObject({
      code: 2,
      err: expect.stringContaining(`boom.ts:${line}: n (ticker), timer tick`),
    });
    expect(orrery('run', 'boom.ts', '--reporter', 'junit=boom.xml').code).toBe(2);
    expect(readFileSync(join(folder, 'boom.xml'), 'utf8')).toContain('boom');
  });

  test('writes HTML reports that can be replayed as repros @slow', () => {
    const { code } = orrery('run', 'canary', '--reporter', 'html', '--out', 'pages');
    expect(code).toBe(0);
    const names = readdirSync(join(folder, 'pages')).toSorted();
    expect(names).toEqual(expect.arrayContaining(['index.html', 'canary-canary.html', 'canary-canary.md']));
    expect(orrery('replay', 'pages/canary-canary.html')).toMatchObject({
      code: 0,
      out: expect.stringContaining('identical'),
    });
  });

  test('reports the location of invalid YAML in an estimate instead of using partial data @slow', () => {
    file('twice.yaml', 'users: 10M\nitems: [{ writes: 1 }]\nitems: [{ writes: 3 }]\n');
    expect(orrery('estimate', 'twice.yaml')).toMatchObject({
      code: 2,
      err: expect.stringContaining('twice.yaml:3:1:'),
    });
  });

  test('reads a scenario file in UTF-16, and names one that it cannot read @slow', () => {
    const text = MINE.replace("import { text } from './part.js';", "const text = 'Größer?';");
    writeFileSync(join(folder, 'wide.ts'), Buffer.from(`\ufeff${text}`, 'utf16le'));
    expect(orrery('run', 'wide.ts').code).toBe(0);
    writeFileSync(join(folder, 'latin.ts'), Buffer.from(text, 'latin1'));
    expect(orrery('run', 'latin.ts')).toMatchObject({ code: 2, err: expect.stringContaining('Save it as UTF-8') });
  });

  test('writes quick reports without a trace, which can also be replayed @slow', () => {
    expect(orrery('run', 'canary', '--reporter', 'html=quick', '--pages', 'quick').code).toBe(0);
    const page = 'quick/canary-canary.html';
    expect(readFileSync(join(folder, page), 'utf8')).not.toContain('id="trace-columns"');
    expect(orrery('replay', page)).toMatchObject({ code: 0, out: expect.stringContaining('identical') });
  });

  test('prints only one JSON document on stdout @slow', () => {
    const { out, code } = orrery('run', 'split-brain-fenced', '--json');
    expect(code).toBe(0);
    expect((JSON.parse(out) as { schemaVersion: number }).schemaVersion).toBe(1);
  });

  test.each([
    [['run', 'split-brian'], 2, 'did you mean split-brain?'],
    [['run', 'double-charge-forgotten'], 2, 'did you mean double-charge-volatile-keys?'],
    [['run', 'no-such-*'], 4, 'no scenario matches no-such-*'],
    [['rnu'], 2, 'Did you mean run?'],
    [['run', '--sede', 'x'], 2, 'did you mean --seed?'],
    [['run', 'split-brain', '--param', 'nodes=many'], 2, 'params.nodes: got "many", expected an integer'],
    [['run', 'split-brain', '--param', 'nodes'], 2, '--param: got "nodes", expected name=value'],
    [['run', 'split-brain', '--reporter', 'htlm'], 2, 'did you mean html?'],
    [['run', 'split-brain', '--seed', ''], 2, '--seed: got "", expected a non-empty string'],
    [['run', 'missing.ts'], 2, 'scenario file: got "missing.ts", expected an existing file'],
    [['replay', 'missing.json'], 2, 'repro file: got "missing.json", expected a readable file (no such file)'],
    [['replay', '.'], 2, 'it is a folder'],
  ])('%j exits with code %i and one line', async (args, code, message) => {
    const result = await attempt(args);
    expect(result.code).toBe(code);
    expect(result.err).toContain(message);
    expect(result.err).not.toMatch(/\n {4}at /);
    expect(result.out).toEqual([]);
  });

  test('prints a rerun command that includes --faults @slow', () => {
    const faults = '[{"kind":"pause","node":"c1","at":"3s","for":"10ms"}]';
    const commandOf = (...args: string[]): string => {
      const { runs } = JSON.parse(orrery('run', ...args, '--json').out) as { runs: [{ replayCommand: string }] };
      return runs[0].replayCommand;
    };
    const command = commandOf('partitioned-commit-two-phase', '--faults', faults);
    const [, given] = /--faults '(.*)'$/.exec(command) as unknown as [string, string];
    expect(JSON.parse(given)).toMatchObject([{ kind: 'pause', node: 'c1', at: 3_000_000, for: 10_000 }]);
    expect(commandOf('partitioned-commit-two-phase', '--faults', given)).toBe(command);
  });

  test('selects one scenario from a file that has several @slow', async () => {
    file('two.mjs', `export default ['a', 'b'].map((name) => ({ name, build() {}, checks: () => [] }));`);
    const two = join(folder, 'two.mjs');
    expect((await attempt(['search', two])).err).toMatch(/one scenario, not 2: \S*two\.mjs#a, \S*two\.mjs#b/);
    expect(await attempt(['run', `${two}#c`])).toMatchObject({
      code: 2,
      err: expect.stringContaining('after #, one of a, b'),
    });
    expect((await attempt(['search', `${two}#b`, '--jobs', '0'])).err).not.toContain('not 2');
  });

  test('shows usage errors on stderr, without a stack @slow', () => {
    expect(orrery('run', 'split-brian')).toEqual({
      code: 2,
      out: '',
      err: 'orrery: unknown scenario "split-brian": did you mean split-brain?\n',
    });
  });

  test.each([
    ['syntax error', 'export default {', 'bad.ts:1:17: Expected identifier'],
    ['no scenario', 'export default 5;', 'default export: got 5, expected a scenario created with defineScenario'],
    ['a thrown error', 'throw new Error("mine");', 'mine'],
    [
      'a wrong scenario',
      `import { defineScenario } from 'orrery'; export default defineScenario({ name: 'X' });`,
      'scenario.name: got "X"',
    ],
    [
      'a missing export',
      `import { fullJitter } from 'orrery/models'; fullJitter();`,
      `'orrery/models' does not provide`,
    ],
    ['an unknown subpath', `import 'orrery/engine';`, 'cannot resolve orrery/engine'],
  ])('a scenario file with %s exits with code 2 and one line @slow', (_what, text, message) => {
    const result = orrery('run', file('bad.ts', text));
    expect(result).toMatchObject({ code: 2, err: expect.stringContaining(message) });
    expect(result.err).not.toMatch(/\n {4}at /);
  });

  test('never leaves a half-written file @slow', () => {
    file('plain', 'I am a file');
    const result = orrery('run', 'canary', '--reporter', 'json=plain/report.json');
    expect(result.code).toBe(2);
    expect(readFileSync(join(folder, 'plain'), 'utf8')).toBe('I am a file');
    expect(readdirSync(folder).filter((name) => name.startsWith('.'))).toEqual([]);
  });
});

describe('a repro of a custom scenario', () => {
  const NAME = 'mine-mine.repro.json';

  beforeAll(() => {
    mkdirSync(join(folder, 'first/scenes'), { recursive: true });
    writeFileSync(join(folder, 'first/part.ts'), `export const text: string = 'Does it tick?';`);
    const unmet = MINE.replace('most < 20', 'most < 0').replace('count(100)', 'count(10)').replace('./part', '../part');
    writeFileSync(join(folder, 'first/scenes/ticks.ts'), unmet);
    expect(orreryIn('first', 'run', 'scenes/ticks.ts', '--out', 'found').code).toBe(1);
    cpSync(join(folder, 'first'), join(folder, 'moved/second'), { recursive: true });
    renameSync(join(folder, 'first'), join(folder, 'gone'));
  });

  test('replays identically in another checkout, from any folder, and recognises the code @slow', () => {
    for (const at of ['.', 'moved/second/found']) {
      const path = join(folder, 'moved/second/found', NAME);
      const { code, out, err } = orreryIn(at, 'replay', path);
      expect({ code, told: out.trim().split('\n').at(-1) }).toEqual({
        code: 0,
        told: expect.stringContaining('replay: identical'),
      });
      expect(err).not.toContain('code has changed');
    }
  });

  test('finds the scenario by a suffix of its path after being moved @slow', () => {
    mkdirSync(join(folder, 'mail'));
    cpSync(join(folder, 'moved/second/found', NAME), join(folder, 'mail', NAME));
    expect(orreryIn('moved/second', 'replay', `../../mail/${NAME}`)).toMatchObject({
      code: 0,
      err: expect.stringContaining('using scenario scenes/ticks.ts, because ../scenes/ticks.ts does not exist'),
    });
    expect(orrery('replay', `mail/${NAME}`)).toMatchObject({
      code: 2,
      err: expect.stringContaining(
        `mail/${NAME}: file: got "../scenes/ticks.ts", expected a file that defines the scenario mine: found none at scenes/ticks.ts, ticks.ts; specify it with --scenario`,
      ),
    });
    const named = ['--scenario', 'moved/second/scenes/ticks.ts'];
    expect(orrery('replay', `mail/${NAME}`, ...named)).toMatchObject({ code: 0 });
    expect(orrery('replay', `mail/${NAME}`, '--scenario', 'canary')).toMatchObject({
      code: 2,
      err: expect.stringContaining('--scenario: got "canary", expected the scenario mine, not canary'),
    });
  });

  test.each([
    ['truncated', (text: string) => text.slice(0, -20), 'expected JSON ('],
    [
      'of another version',
      (text: string) => text.replace('"schemaVersion": 2', '"schemaVersion": 3'),
      'got 3, expected 2 or 1',
    ],
    [
      'with another digest',
      (text: string) => text.replace('"digest": "', '"digest": "x'),
      'expected 16 hexadecimal digits',
    ],
    ['with an unknown kind of fault', (text: string) => text.replace('"crash"', '"crush"'), 'did you mean "crash"?'],
    ['without a seed', (text: string) => text.replace('"seed"', '"sead"'), 'bent.json.seed: got undefined'],
  ])('%s exits with code 2 and names the field, the value and the expectation', async (_how, bend, message) => {
    const path = join(folder, 'bent.json');
    writeFileSync(path, bend(readFileSync(join(folder, 'moved/second/found', NAME), 'utf8')));
    const { code, err } = await attempt(['replay', path]);
    expect(code).toBe(2);
    expect(err).toContain(message);
    expect(err).toContain('bent.json');
  });
});

describe('orrery list', () => {
  test('shows every topic on one screen, and every scenario with --json @slow', () => {
    const { out } = orrery('list');
    expect(out).toMatch(/^(.{0,80}\n){1,23}$/);
    expect(out).toContain('orrery list system design');
    for (const { tags } of bundledScenarios) expect(out.toLowerCase()).toContain(tags[0].toLowerCase());
    expect(JSON.parse(orrery('list', '--json').out).scenarios).toEqual(
      expect.arrayContaining(
        bundledScenarios.map(({ name, title, question }) => expect.objectContaining({ name, title, question })),
      ),
    );
  });
});
