/** `orrery search --watch` follows edits, and its results are those of a new command. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery, startOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('search-watch');

const SCENARIO = `import { always, defineScenario, holds } from 'orrery';
import * as rule from './rule.js';
process.getBuiltinModule('node:fs').writeFileSync('logs/pid', String(process.pid));
const actor = {
  role: 'store',
  init: () => ({}),
  start: (_state, ctx) => ctx.setTimer('tick', '500ms'),
  timers: { tick: (_state, ctx) => (Reflect.get(rule, 'onTick')?.(), ctx.setTimer('tick', '500ms')) },
};
export default defineScenario({
  name: 'store', question: 'Is it kept?', duration: '3s', recovery: false, expect: holds(),
  nemesis: { profiles: ['crashes'] },
  build: ({ world }) => void world.node('db', { actor }),
  checks: () => [always('it is kept', (view) => !rule.isLost(view.node('db').status, view.now))],
});`;
const ruleOf = (condition) => `export const isLost = (status, now) => ${condition};`;
const BROKEN = ruleOf("status === 'crashed'");
const FIXED = ruleOf("status === 'lost'");
const COMMAND = ['search', 'store.orrery.js', '--seed', '1', '--jobs', '1', '--pages', 'quick', '--json'];

const project = (rule) => newFolder({ 'store.orrery.js': SCENARIO, 'rule.js': rule, 'logs/pid': '' });

let child;
afterEach(() => void child?.kill('SIGKILL'));

function watching(rule, flags = ['--schedules', '6']) {
  const cwd = project(rule);
  const unread = { stdout: '', stderr: '' };
  child = startOrrery([...COMMAND, ...flags, '--watch'], { cwd });
  for (const name of Object.keys(unread)) child[name].setEncoding('utf8').on('data', (text) => (unread[name] += text));
  const closed = once(child, 'close');

  /** Returns the output since the previous call, once stderr has this text. */
  async function until(text = 'Ctrl-C') {
    while (!unread.stderr.includes(text)) {
      expect([child.exitCode, unread.stderr]).toEqual([null, expect.any(String)]);
      await sleep(20);
    }
    // The two streams are not ordered.
    await sleep(100);
    const { stdout, stderr } = unread;
    Object.assign(unread, { stdout: '', stderr: '' });
    return { stderr, result: stdout === '' ? undefined : JSON.parse(stdout) };
  }
  function edit(text, awaited?: string) {
    writeFileSync(join(cwd, 'rule.js'), text);
    return until(awaited);
  }
  async function stop() {
    child.kill('SIGINT');
    return (await closed)[0];
  }
  return { until, edit, stop, pid: () => readFileSync(join(cwd, 'logs/pid'), 'utf8') };
}

const withoutFolders = (result) => JSON.stringify(result).replaceAll(/search-watch[^/]*\/[^/]+/g, '');
const coldResult = (rule) => JSON.parse(runOrrery([...COMMAND, '--schedules', '6'], { cwd: project(rule) }).stdout);

describe('search --watch @slow', () => {
  test('follows a bug, a syntax error and a fix in one process, with the results of new commands', async () => {
    const { until, edit, stop, pid } = watching(BROKEN);
    expect((await until()).result.report.status).toBe('failed');
    const first = pid();

    const again = await edit(`${BROKEN} // again`);
    expect(again.stderr).toContain('still fails');
    expect(withoutFolders(again.result)).toBe(withoutFolders(coldResult(`${BROKEN} // again`)));

    expect((await edit('export const')).stderr).toContain('rule.js:1:');

    const other = await edit(`${FIXED} export const onTick = () => { throw new Error('broken'); };`);
    expect(other.stderr).toContain('another failure');

    const fixed = await edit(FIXED);
    expect(fixed.stderr).not.toContain('still fails');
    expect(withoutFolders(fixed.result)).toBe(withoutFolders(coldResult(FIXED)));
    expect([fixed.result.report.status, pid(), await stop()]).toEqual(['passed', first, 0]);
  });

  test('fails if only the last repro still shows the bug', async () => {
    const { until, edit, stop } = watching(BROKEN);
    const [{ at }] = (await until()).result.findings;
    // Shrinking has moved the crash to an instant that no generated schedule has.
    const rare = ruleOf(`status === 'crashed' && now === ${at}`);
    expect(coldResult(rare).report.status).toBe('passed');
    expect([(await edit(rare)).result.report.status, await stop()]).toEqual(['failed', 1]);
  });

  test('abandons a search or an endless loop after an edit, and sees a file that has never loaded', async () => {
    const { until, edit, stop } = watching('export const', ['--schedules', '100000000', '--bail']);
    await until();
    await edit(FIXED, 'seed 1');
    await edit(`${FIXED} for (;;);`, 'changed');
    await sleep(1_000);
    const { result } = await edit(BROKEN);
    expect([result.report.status, await stop()]).toEqual(['failed', 1]);
  });

  test('says that its process was killed, and starts another after an edit', async () => {
    const { until, edit, stop, pid } = watching(FIXED);
    await until();
    process.kill(Number(pid()), 'SIGKILL');
    await until('SIGKILL');
    expect([(await edit(BROKEN)).result.report.status, await stop()]).toEqual(['failed', 1]);
  });

  test('exits with 130 if Ctrl-C interrupts a search', async () => {
    const { until, stop } = watching(FIXED, ['--schedules', '100000000']);
    await until('seed 1');
    expect(await stop()).toBe(130);
  });
});

test.each([
  [['split-brain'], 'bundled'],
  [['a.ts', '--resume'], '--resume'],
  [['a.ts', '--fleet'], '--fleet'],
  [['a.ts', '--shard', '1/2'], '--shard'],
])('search %j --watch is rejected', async (args, reason) => {
  expect(await attempt(['search', ...args, '--watch'])).toMatchObject({
    code: 2,
    err: expect.stringContaining(reason),
  });
});
