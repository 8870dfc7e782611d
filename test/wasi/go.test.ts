/** The host's calls, as a Go program uses them. All machines run probe/main.go. */
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { textReport } from '../../reports/formats/text.ts';
import { goEnv, withGo } from '../support/go.ts';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';

const FOLDER = 'test/wasi/probe';
const project = temporaryProjects();
const goTest = (title, body) => withGo(title, body, 300_000);
const go = (...args) => ({ main: '.', args });
const run = (programs, options) => simulate(FOLDER, programs, options);
const PANIC = /panic: broken \(in main\.main at \S+main\.go:\d+\)$/;
const CRASH = { kind: 'crash', node: 'a', at: '1s', for: '100ms' };

goTest('a program has its arguments, environment and files, wherever the project is', async () => {
  const a = { ...go('environment', 'ü x'), env: { A: 'é' }, files: { 'given.txt': 'given\n' } };
  const { lines, states, digest, uses } = await run({ a });
  expect([lines(), states.a.exitCode]).toEqual([['[probe environment ü x] é a /app', 'shipped', 'given'], 0]);
  const moved = join(project({}), 'probe');
  cpSync(FOLDER, moved, { recursive: true });
  expect(await simulate(moved, { a })).toMatchObject({ digest, uses });
});

goTest('a stock, stripped binary can wait', async () => {
  const folder = project({});
  const env = { ...process.env, GOOS: 'wasip1', GOARCH: 'wasm', GOFLAGS: '' };
  execFileSync('go', ['build', '-trimpath', '-ldflags=-s -w', '-o', join(folder, 'a.wasm')], { cwd: FOLDER, env });
  const { lines, uses } = await simulate(folder, { a: { main: 'a.wasm', args: ['sleep'] } });
  expect(`go${uses['Go (a.wasm)']}`).toBe(goEnv('GOVERSION'));
  expect(lines()).toEqual(['00:00:00 2000']);
});

goTest('random bytes follow the seed, and machines never read the same time', async () => {
  const programs = { a: go('random'), b: go('random') };
  const { lines } = await run(programs);
  expect(new Set(lines()).size).toBe(4);
  expect((await run(programs)).lines()).toEqual(lines());
  expect((await run(programs, { seed: '2' })).lines('a')[0]).not.toBe(lines('a')[0]);
});

goTest("the clocks have the node's skew and drift", async () => {
  const { output } = await run({ a: { ...go('sleep'), node: { clock: { offset: 90e6, driftPpm: 250_000 } } } });
  expect(output.lines.map(({ at, text }) => [Math.round(at / 1e3), text])).toEqual([[1_600, '00:01:30 2000']]);
});

goTest('busy-waiting and yielding take virtual time @long', async () => {
  const { output } = await run({ a: go('busy-wait'), b: go('yield') });
  expect(output.lines.map(({ at, text }) => [Math.floor(at / 1e5), text])).toEqual([
    [20, 'done'],
    [20, 'done'],
  ]);
});

goTest('files, links and directories work', async () => {
  const { lines } = await run({ a: go('files') });
  expect(lines()).toEqual(['1ab45 6', 'a/zwölf 01ab45!', '[d a/ L link] true', '1001 <nil> [L link]']);
});

goTest('only synced data is certain to survive a crash, and a sync takes time', async () => {
  const save = async (how, crashKeeps, seed = '1') => {
    const a = { ...go('save', how), node: { disk: { crashKeeps, fsync: '20ms' } } };
    return (await run({ a }, { faults: [CRASH], seed })).lines();
  };
  expect(await save('never', 'nothing')).toEqual(['<nil> 0', 'found 0']);
  for (const how of ['fsync', 'O_SYNC'])
    expect(await save(how, 'nothing')).toEqual([expect.stringMatching(/^<nil> (19|20)$/), 'found 20000']);
  for (const seed of '123') {
    const size = Number((await save('never', 'torn', seed))[1].split(' ')[1]);
    expect(size > 0 && size < 20_000).toBe(true);
  }
});

goTest('disk faults reach the program as errors', async () => {
  const during = async (kind) =>
    (await run({ a: go('save', 'fsync') }, { faults: [{ kind, node: 'a', at: '100ms', for: '100ms' }] })).lines();
  expect(await during('disk-full')).toEqual([expect.stringMatching(/^write state: no space left/)]);
  expect(await during('fsync-fail')).toEqual([expect.stringMatching(/^sync state: input\/output error/)]);
});

goTest('a panic explains a failed start, and a missing feature is a gap', async () => {
  const endOf = async (mode) => {
    const { verdicts, states } = await run({ a: go(mode) });
    return [states.a.exitCode, verdicts.some(({ gap }) => gap !== undefined), verdicts.at(-1)?.message];
  };
  expect(await endOf('panic')).toEqual([2, false, expect.stringMatching(PANIC)]);
  expect(await endOf('deadlock')).toEqual([2, false, expect.stringContaining('all goroutines are asleep')]);
  expect(await endOf('exec, then panic')).toEqual([2, false, expect.stringContaining('`ls`')]);
  expect(await endOf('exec, then return')).toEqual([0, true, expect.stringContaining('`ls`')]);
  expect(await endOf('exec')).toEqual([1, true, expect.stringContaining('child process')]);
  expect(await endOf('recurse')).toEqual([134, true, expect.stringContaining('recursion')]);
});

goTest('a report has the panic, its frame and the exit code, although the dump has displaced the output', async () => {
  const result = await run({ a: { ...go('late panic'), env: { GOTRACEBACK: 'all' } } });
  expect(result.lines().some((line) => line.startsWith('panic:'))).toBe(false);
  for (const met of [true, false]) {
    const text = textReport([
      { result: { ...result, expectation: { ...result.expectation, met } }, replayCommand: '' },
    ]);
    expect(text).toMatch(/code 2: panic: .*nil pointer dereference \(in\s+main\.main at\s+\S+main\.go:\d+\)/);
    expect(text).not.toMatch(/goroutine|\\t|time\.Sleep/);
    expect(text.includes(`Go ${result.uses.Go}`)).toBe(!met);
  }
  expect(`go${result.uses.Go}`).toBe(goEnv('GOVERSION'));
});

goTest('a program knows its user and its own path', async () => {
  const { lines } = await run({ a: go('identity'), b: { ...go('identity'), env: { USER: 'db' } } });
  expect([...lines('a'), ...lines('b')]).toEqual(['node /home/node /app/probe', 'db /home/node /app/probe']);
});
