/** A passing search says which of the user's code it has not run. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { coveredSources } from '../../harness/pages/project-sources.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('evidence');
const fixture = (name) => readFileSync(new URL(`../fixtures/evidence/${name}.ts`, import.meta.url), 'utf8');

function search(files, ...flags) {
  const cwd = newFolder(files);
  const args = ['search', 'a.ts', '--seed=1', '--jobs=1', '--reporter=list', '--reporter=json=out.json'];
  const { status, stdout, stderr } = runOrrery([...args, ...flags], { cwd });
  const json = JSON.parse(readFileSync(join(cwd, 'out.json'), 'utf8'));
  const subjects = (code) => json.report.untested.filter((one) => one.code === code).map(({ subject }) => subject);
  const page = readFileSync(join(cwd, /^search report: (.*)/m.exec(stderr)[1]), 'utf8');
  return { cwd, status, stdout, json, subjects, page };
}

const WITHOUT_DISK = fixture('error-path').replace('build({', "nemesis: { profiles: ['pauses'] },\n  build({");

const NODE_FILES = {
  'a.ts': `import { always, asyncNodes, defineScenario, holds } from 'orrery';
export default defineScenario({
  name: 'pings', question: 'Do they ping?', duration: '2s', expect: holds(),
  build: ({ world }) => void asyncNodes(world, 'peer', ['a', 'b'], { main: './peer.ts' }),
  checks: () => [always('it is slow', (view) => !(view.state('a')?.pings > 1000))],
});`,
  'peer.ts': `import { setTimeout as sleep } from 'node:timers/promises';
export default async (node) => {
  let pings = 0;
  node.show(() => ({ pings }));
  node.listen({ ping: () => pings++ });
  for (;;) {
    try {
      await node.call(node.peers[0], 'ping');
    } catch {
      pings += 0;
    }
    if (pings < 0) {
      const password = 'hunter2-hunter2-</pre>';
      console.log('<script>', password);
    }
    await sleep(100);
  }
};`,
};

const ACTORS = `import { always, defineActor, defineScenario, holds } from 'orrery';
const ignore = () => {};
const counter = defineActor({
  role: 'counter',
  init: () => ({ n: 0 }),
  start: (_, ctx) => ctx.send(ctx.self, 'add'),
  on: { add: (state) => void state.n++, reset: ignore, skip: ignore },
  flows: { *drain() {} },
});
export default defineScenario({
  name: 'counter', question: 'Is it low?', duration: '1s', expect: holds(),
  build: ({ world }) => void world.node('a', { actor: counter }),
  checks: () => [always('it is low', (view) => !(view.state('a')?.n > 9))],
});`;

describe('a passing search @slow', () => {
  test('names a catch block, a method and a handler, and still passes with --strict', () => {
    const { status, stdout, subjects } = search({ 'a.ts': WITHOUT_DISK }, '--schedules=20', '--strict', '--verbose');
    expect(status).toBe(0);
    expect(subjects('never-ran')).toEqual(['a.ts:16–18', 'a.ts:20–22']);
    expect(subjects('no-message')).toEqual(['server: clear']);
    expect(stdout).toMatch(/never ran +a\.ts:16–18 \(catch\), 20–22 \(clear\)/);
    expect(stdout).not.toContain('duplicate');
  });

  test("counts a node's file over all schedules, whatever the workers and shards", () => {
    expect(search(NODE_FILES, '--schedules=2', '--profile=none').subjects('never-ran')).toEqual([
      'peer.ts:9–11',
      'peer.ts:13–15',
    ]);
    const { cwd, json, subjects, page } = search(NODE_FILES, '--schedules=30');
    expect(subjects('never-ran')).toEqual(['peer.ts:13–15']);
    expect(subjects('no-message')).toEqual([]);
    expect([...page.matchAll(/data-line="(\d+)"[^>]*><mark>/g)].map(([, line]) => line)).toEqual(['13', '14', '15']);
    expect(page).not.toMatch(/hunter2|'<script>/);
    const shards = ['1/2', '2/2'].map((shard) => {
      const { stderr } = runOrrery(['search', 'a.ts', '--seed=1', '--schedules=30', '--jobs=2', `--shard=${shard}`], {
        cwd,
      });
      return /^search file: (.*)/m.exec(stderr)[1];
    });
    expect(JSON.parse(runOrrery(['merge', ...shards, '--json'], { cwd }).stdout).coverage.files).toEqual(
      json.coverage.files,
    );
    writeFileSync(join(cwd, 'peer.ts'), `// An edit moves the lines.\n${NODE_FILES['peer.ts']}`);
    expect(coveredSources({ file: join(cwd, 'a.ts') }, json.coverage.files)).toEqual({});
  });

  test('names the handlers of an actor, even if they have no code of their own', () => {
    expect(search({ 'a.ts': ACTORS }, '--schedules=10').subjects('no-message')).toEqual([
      'counter: drain',
      'counter: reset',
      'counter: skip',
    ]);
  });

  test('takes at most six lines for its evidence, and JSON has all of it', () => {
    const unused = Array.from(
      { length: 60 },
      (_, i) => `export function unused${i}() {\n  return ${i};\n}\nexport const f${i} = () => 1;`,
    );
    const { stdout, subjects } = search({ 'a.ts': `${WITHOUT_DISK}${unused.join('\n')}` }, '--schedules=5');
    expect(subjects('never-ran')).toHaveLength(62);
    expect(/^ +ran [^]*(?=\nresult)/m.exec(stdout)[0].split('\n').length).toBeLessThanOrEqual(6);
  });

  test.each([
    ['a fake', (text) => text, ['synchronous']],
    ['a fake that never ends at once', (text) => text.replace("'add',", "'add', synchronous: false,"), []],
    [
      'the wall clock',
      (text) => text.replace('const done =', 'Date.now(); const done ='),
      ['synchronous', 'clockSteps'],
    ],
  ])('names the options that would try more of %s', (_, edit, options) => {
    const { status, subjects } = search({ 'a.ts': edit(fixture('throws-at-once')) }, '--schedules=20');
    expect([status, subjects('option-not-set')]).toEqual([0, options]);
  });
});

test('a failed search has no lines, and its repro replays identically without the counters @slow', () => {
  const { cwd, status, stdout, json } = search({ 'a.ts': fixture('error-path') }, '--bail');
  expect([status, json.coverage.files]).toEqual([1, undefined]);
  const replay = runOrrery(['replay', /\S+\.repro\.json/.exec(stdout)[0], '--json'], { cwd });
  expect([replay.status, replay.stdout]).toEqual([0, expect.stringContaining('identical')]);
});
