/**
 * Gives every outcome to every command, and requires the same status in JSON, in JUnit and in the exit code. Each exit
 * code has a test with a process, and so have signals and endless loops. The other combinations run in this thread.
 */
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { optionsOf } from '../../cli/args/known-options.ts';
import { COMMANDS } from '../../cli/commands/registry.ts';
import { temporaryProjects } from '../programs/project.ts';
import { attempt } from '../support/attempt-command.ts';
import { startOrrery } from '../support/command.ts';

const project = temporaryProjects();
const EXIT_CODES = { passed: 0, failed: 1, error: 2, undecided: 3, 'not deterministic': 5, interrupted: 130 };

/** The handler is on line 4. */
const ticks = (handler = '', limit = 100) => ({
  'ticks.mjs': `import { always, count, defineScenario, holds } from 'orrery';
let shared = 0, isRecorded;
const start = (state, ctx) => ctx.setTimer('tick', 100_000 + shared);
function tick(state, ctx) { state.ticks++; ${handler}; start(state, ctx); }
const actor = { role: 'ticker', init: () => ({ ticks: 0 }), start, timers: { tick } };
export default defineScenario({
  name: 'ticks', question: 'Is it small?', params: { load: count(1) }, duration: '1s', expect: holds(),
  build({ world }) { isRecorded = () => Boolean(world.trace); return { node: world.node('n1', { actor }) }; },
  checks: ({ node }) => [always('small', (view) => (view.state(node)?.ticks ?? 0) < ${limit})],
});`,
});

const DRAFTS = {
  'drafts.yaml': `question: Does it answer after a crash?
duration: 5s
components:
  users: { type: clients, rate: 20/s, reads: 0%, calls: memory }
  memory: { type: cache, write policy: write back, calls: db }
  db: { type: kv store }
faults: [{ crash: memory, at: 1900ms, for: 100ms }]
checks: [availability: 10%]`,
};

async function orrery(cwd, line) {
  const env = { ...process.env, GITHUB_ACTIONS: '' };
  const child = startOrrery(line.split(' '), { cwd, env });
  const output = { out: '', err: '' };
  child.stdout.on('data', (text) => (output.out += text));
  child.stderr.on('data', (text) => (output.err += text));
  const [code] = await once(child, 'close');
  return { code, ...output };
}

/** This thread cannot change its folder, so the files get absolute paths. */
async function inThread(cwd, line) {
  const args = line.split(' ').map((word) => word.replace(/[\w-]+\.(mjs|yaml|xml|html)$/, (name) => join(cwd, name)));
  const folder = /^(run|search)$/.test(args[0]) ? ['--out', cwd] : [];
  const { code, out, err } = await attempt([...args, ...folder]);
  return { code, out: out.join('\n'), err };
}

const read = (cwd, name) => readFileSync(join(cwd, name), 'utf8');

/** Returns the JSON of the command, or of its last run. */
async function expectStatus(status, cwd, line, { exitCode = EXIT_CODES[status], invoke = inThread } = {}) {
  const hasJunit = /^(run|replay|search) /.test(line);
  const { code, out, err } = await invoke(cwd, `${line} --json${hasJunit ? ' -r junit=junit.xml' : ''}`);
  const json = JSON.parse(out);
  const last = json.runs?.at?.(-1) ?? json;
  expect({ code, status: last.report.status, err }).toEqual({ code: exitCode, status, err });
  if (hasJunit) {
    expect(read(cwd, 'junit.xml')).toContain(`result: ${status.toUpperCase()}`);
    expect(/<(failure|error) /.test(read(cwd, 'junit.xml'))).toBe(status !== 'passed');
  }
  return { ...last, runs: json.runs, err };
}

const PROCESS = { invoke: orrery };
const codesOf = ({ warnings = [] }) => warnings.map(({ code }) => code);

describe('an error before any run', () => {
  const withJson = COMMANDS.filter((one) => optionsOf(one).some(({ name }) => name === 'json'));

  test.each(withJson.map(({ name }) => name))('is a JSON document of %s', async (name) => {
    const { code, out } = await attempt([name, '--json', '--no-such-flag']);
    expect([code, JSON.parse(out.join('\n')).report.status]).toEqual([2, 'error']);
  });

  test('replaces an old report, but not an input', async () => {
    const cwd = project({ 'old.xml': 'passed', 'input.json': '[]' });
    const input = join(cwd, 'input.json');
    await attempt(['replay', input, '-r', `junit=${join(cwd, 'old.xml')}`, '-r', `json=${input}`]);
    expect(read(cwd, 'old.xml')).toContain('<error ');
    expect(read(cwd, 'input.json')).toBe('[]');
  });

  test('reaches the reporters of the configuration @slow', async () => {
    const cwd = project({ 'orrery.config.json': { reporters: ['junit=junit.xml'] }, 'bad.yaml': 'a: 1' });
    expect((await orrery(cwd, 'run bad.yaml')).code).toBe(2);
    expect(read(cwd, 'junit.xml')).toContain('<error ');
  });

  test('stops only its own file @slow', async () => {
    const { runs } = await expectStatus(
      'error',
      project({ ...DRAFTS, 'bad.yaml': 'a: 1' }),
      'run bad.yaml drafts.yaml',
    );
    expect(runs.map(({ report }) => report.status)).toEqual(['failed', 'error']);
  });
});

describe.each([
  'run ticks.mjs',
  'sweep ticks.mjs -g load=1,2',
  'compare drafts.yaml ticks.mjs -n 2',
  'capacity ticks.mjs --load load --from 1 --to 2 --slo p99<=1s',
  'weak-points ticks.mjs',
])('%s @slow', (line) => {
  test('locates an endless loop', async () => {
    const { error } = await expectStatus(
      'error',
      project({ ...DRAFTS, ...ticks('for (;;);') }),
      `${line} --timeout 2s`,
      PROCESS,
    );
    expect(error).toMatch(/n1 .*ticks\.mjs:4/);
  });

  test('reports an interruption', async () => {
    const handler = `if (state.ticks === 1) process.kill(process.pid, 'SIGINT');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)`;
    await expectStatus('interrupted', project({ ...DRAFTS, ...ticks(handler) }), line, PROCESS);
  });
});

test.each([
  ['journey', orrery],
  ['predict', inThread],
  ['export --format csv', inThread],
])('%s stops a slow run @slow', async (command, invoke) => {
  const cwd = project({ 'long.yaml': DRAFTS['drafts.yaml'].replace('5s', '1h').replace('20/s', '200/s') });
  expect((await invoke(cwd, `${command} long.yaml --timeout 1ms`)).code).toBe(EXIT_CODES.undecided);
});

describe('lost work @slow', () => {
  test.each([
    ['passed', 'sweep drafts.yaml -g users.rate=10/s,20/s -n 1'],
    ['passed', 'capacity drafts.yaml --from 19/s --to 20/s -n 3'],
    ['passed', 'compare drafts.yaml drafts.yaml --with memory.write-policy=write-through -n 2'],
    ['passed', 'journey drafts.yaml'],
    ['failed', 'weak-points drafts.yaml --no-pairs -j 1'],
  ])('is reported, and the status is %s: %s', async (status, line) => {
    const cwd = project(DRAFTS);
    const { err } = await expectStatus(status, cwd, `${line} --seed 1 -r html=page.html`);
    for (const text of [err, read(cwd, 'page.html')]) expect(text).toContain('lost-work memory');
  });

  test('belongs to its configuration, and can be accepted', async () => {
    const cwd = project({
      ...DRAFTS,
      'orrery.known.yaml': '- { scenario: drafts, warning: lost-work, subject: memory, reason: drafts }',
    });
    const line = 'sweep drafts.yaml -g memory.write-policy=write-back,write-through -n 1 --seed 1';
    const { report, places } = await expectStatus('passed', cwd, line);
    expect(places.map(codesOf)).toEqual([['lost-work'], []]);
    expect(report).toMatchObject({ warnings: [], accepted: [{ code: 'lost-work' }] });
  });
});

test.each([
  ['passed', ticks(), '--schedules 2'],
  ['failed', ticks('if (isRecorded()) state.ticks++', 3), '--order random --runs 2'],
  ['failed', ticks('if (isRecorded()) state.ticks++', 3), '--bail'],
  ['not deterministic', ticks('shared++'), '--schedules 2'],
  ['error', { 'ticks.mjs': 'export default {' }, '--bail'],
])('a search has the status %s @slow', async (status, files, flags) => {
  await expectStatus(status, project(files), `search ticks.mjs --seed 1 -j 1 ${flags}`);
});

describe('a repeated run @slow', () => {
  test.each([
    ['for its report', ticks('shared++'), ' -r html'],
    ['for its steps', ticks('shared++', 3), ''],
  ])('that differs %s is not deterministic', async (_, files, flags) => {
    await expectStatus('not deterministic', project(files), `run ticks.mjs${flags}`);
  });

  test.each(['throw new Error()', 'state.ticks++', 'for (;;);'])(
    'keeps its status if only the recording does %s',
    async (code) => {
      const entry = await expectStatus(
        'passed',
        project(ticks(`if (isRecorded()) ${code}`)),
        'run ticks.mjs -r html --timeout 2s',
      );
      expect(entry.reportError).toBeDefined();
    },
  );

  test('has the outcome of its replay, and the index keeps the earlier report', async () => {
    const cwd = project(ticks('', 3));
    const { page, pagePath } = await expectStatus('failed', cwd, 'run ticks.mjs -r html', PROCESS);
    expect(existsSync(join(cwd, pagePath))).toBe(true);
    expect((await expectStatus('failed', cwd, 'replay last', { ...PROCESS, exitCode: 0 })).replay.outcome).toBe(
      'identical',
    );
    writeFileSync(join(cwd, 'ticks.mjs'), ticks()['ticks.mjs']);
    const { replay, err } = await expectStatus('passed', cwd, 'replay last', { ...PROCESS, exitCode: 5 });
    expect(replay.outcome).toBe('passes now');
    expect(read(cwd, 'junit.xml')).toContain('replay: passes now');
    expect(err).toContain('orrery search ticks.mjs --from orrery-report/last.repro.json');
    await expectStatus('passed', cwd, 'run ticks.mjs -r html --seed 2', PROCESS);
    expect(read(cwd, 'orrery-report/index.html')).toContain(`href="${page}"`);
  });

  test('is exported up to its exception', async () => {
    const cwd = project(ticks('if (state.ticks === 3) throw new Error()'));
    await expectStatus('error', cwd, 'run ticks.mjs', PROCESS);
    for (const format of ['perfetto', 'otlp']) {
      const { code, out, err } = await orrery(cwd, `export orrery-report/last.repro.json --format ${format}`);
      expect([code, err, typeof JSON.parse(out)]).toEqual([0, expect.not.stringContaining('warning'), 'object']);
    }
  });
});
