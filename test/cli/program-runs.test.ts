/** Runs of programs are expensive, so commands make few of them, and an interrupted one is not lost. */
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { runOrrery, startOrrery } from '../support/command.ts';
import { oneIn } from '../support/one-in.ts';

const project = temporaryProjects();

const scenario = (fields, build) => `
const { appendFileSync, writeSync } = process.getBuiltinModule('node:fs');
import { always, defineScenario, holds } from 'orrery';
import { httpLoad, machines, postgres } from 'orrery/programs';
export default defineScenario({
  name: 'app', question: 'Does it work?', recovery: false, expect: holds(), ${fields},
  build({ world }) { ${build} },
});`;

test('one recording confirms a finding and provides its reports, and a replay with a report needs no plain run @slow @long', () => {
  const cwd = project({
    'app.cjs': "if (Date.now() % 60_000 > 50) throw new Error('cannot recover'); setInterval(() => {}, 1000);",
    'app.ts': scenario(
      "duration: '4s', nemesis: { profiles: ['crashes'], limits: { families: ['crash'] } }, checks: () => []",
      `world.cleanUps.push(() => world.now === 4e6 && appendFileSync('runs', world.keepsTrace ? 'R' : 'p'));
      return machines(world, { app: { main: 'app.cjs' } });`,
    ),
  });
  const orrery = (...words) => {
    rmSync(join(cwd, 'runs'), { force: true });
    const { status, stdout } = runOrrery(words, { cwd });
    return { status, stdout, runs: readFileSync(join(cwd, 'runs'), 'utf8') };
  };
  const found = orrery('search', 'app.ts', '--seed=1', '--bail', '--budget=30', '--jobs=1', '--json');
  const [{ drawn, schedule }] = JSON.parse(found.stdout).findings;
  // These are two schedules, the run without faults, the smaller schedule if there is one, and the recording.
  expect([found.status, schedule.length, found.runs]).toEqual([1, 1, drawn.length === 1 ? 'pppR' : 'ppppR']);
  expect(readFileSync(join(cwd, 'orrery-report/app-1_1.md'), 'utf8')).toContain('app.cjs:1');
  const replayed = orrery('replay', 'orrery-report/app-1_1.repro.json', '-r', 'list', '-r', 'html');
  expect(replayed).toMatchObject({ status: 0, runs: 'Rp', stdout: expect.stringContaining('app.cjs:1') });
  const kept = ['run', 'app.ts', '--faults', 'orrery-report/app-1_1.repro.json'];
  expect(orrery(...kept)).toMatchObject({ status: 1, runs: 'ppR' });
  writeFileSync(join(cwd, 'app.cjs'), 'setInterval(() => {}, 1000);');
  expect(orrery(...kept, '-r', 'html')).toMatchObject({ status: 0, runs: 'R' });
}, 120_000);

test('two checks that fail without faults share an example, whose report is about its own check @slow', () => {
  const cwd = project({
    'app.cjs': 'setInterval(() => {}, 1000);',
    'app.ts': scenario(
      "duration: '4s', checks: () => [always('early', ({ now }) => now < 1e6), always('late', ({ now }) => now < 2e6)]",
      "return machines(world, { app: { main: 'app.cjs' } });",
    ),
  });
  const words = ['search', 'app.ts', '--seed=1', '--schedules=1', '--budget=30', '--jobs=1', '--verbose'];
  const { stdout } = runOrrery(words, { cwd });
  const findings = [...stdout.matchAll(/^✗ (\w+)[^]*?^ +report +(\S+)\.html[^]*?^ +accept /gm)];
  expect(findings.map(([, check]) => check).sort()).toEqual(['early']);
  expect(stdout).toMatch(/^ +also .*late/m);
  for (const [text, check, base] of findings) {
    const read = (extension) => readFileSync(join(cwd, `${base}.${extension}`), 'utf8');
    expect(read('md').split('\n')[0]).toContain(check);
    expect(/<title>.*<\/title>/.exec(read('html'))?.[0]).toContain(check);
    expect(text).toContain('faults: () => [],');
    expect(text).not.toMatch(/0 → 0|--budget/);
  }
}, 120_000);

test.each([
  ['a small program', "{ app: { main: 'app.cjs' } }", [], 300],
  ['a small program with --budget', "{ app: { main: 'app.cjs' } }", ['--budget=30'], 30],
  ['a program that loads many modules', "{ app: { main: 'large.cjs' } }", [], 30],
  ['WebAssembly', "{ app: { main: 'app.wasm', args: ['x'] } }", [], 30],
  ['PostgreSQL', "{ db: postgres(), app: { main: 'app.cjs' } }", [], 30],
])(
  'the budget for shrinking follows the cost of a run: %s @slow',
  (_name, programs, flags, budget) => {
    const cwd = project({
      'app.cjs': 'setInterval(() => {}, 1000);',
      'empty.cjs': '',
      'large.cjs':
        "for (let i = 0; i < 3000; i++) { require('./empty.cjs'); delete require.cache[require.resolve('./empty.cjs')]; } require('./app.cjs');",
      'app.ts': scenario(
        "duration: '4s', checks: () => [always('early', ({ now }) => now < 1e6)]",
        `return machines(world, ${programs});`,
      ),
    });
    copyFileSync('test/wasi/tiny/asyncified.wasm', join(cwd, 'app.wasm'));
    const { stdout } = runOrrery(
      ['search', 'app.ts', '--seed=1', '--schedules=1', '--bail', '--jobs=1', '--json', ...flags],
      { cwd },
    );
    expect(JSON.parse(stdout).findings[0].minimising.budget).toBe(budget);
  },
  120_000,
);

const ENDLESS = {
  'app.cjs':
    "require('http').createServer((_, response) => response.end('ok')).listen(80); console.error('low on tea');",
  'app.ts': scenario(
    "duration: '24h', checks: () => [always('calm', () => true), always('early', ({ now }) => now < 1e6 || 'too late')]",
    `world.at(2e6, { fire: () => writeSync(2, 'under way\\n') });
    return machines(world, { app: { main: 'app.cjs' }, users: httpLoad({ url: 'http://app/', rate: '50/s' }) });`,
  ),
};

oneIn(2, ['SIGINT', 'SIGTERM'] as const)(
  'a run that gets %s prints what it has observed, and no check as held @slow',
  async (signal) => {
    const child = startOrrery(['run', 'app.ts'], { cwd: project(ENDLESS) });
    let text = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (part) => {
        text += part;
        if (!child.killed && text.includes('under way')) child.kill(signal);
      });
    expect(await new Promise((done) => child.on('close', done))).toBe(130);
    expect(text).toMatch(/stopped at [\d.,]+ s[^]*[1-9][\d,]* of [^]*violated early: .*too late[^]*low on tea/);
    expect(text).not.toMatch(/held|calm|passed/i);
  },
  120_000,
);
