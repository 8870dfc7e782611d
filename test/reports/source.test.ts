/** Steps and events are linked to the lines of the user's code, and values to the events that wrote them. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { explainOperations } from '../../explain/facts/operation-explanation.ts';
import { explain } from '../../explain/index.ts';
import { sourcesOf } from '../../explain/reruns/handler-lines.ts';
import { projectSources } from '../../harness/pages/project-sources.ts';
import { statesAt } from '../../reports/page/engine/states-at.ts';
import { StateHistory } from '../../reports/views/state-history.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  always,
  asyncNodes,
  canonicalJson,
  crash,
  defineActor,
  defineScenario,
  holds,
  inOwnTurn,
  run,
} from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { staleRead } from '../support/register-result.ts';
import { lineOf, SOURCE_PROJECT } from './source-project.ts';

const project = temporaryFolders('source');
const stepsIn = (cwd: string, file: string) =>
  JSON.parse(runOrrery(['run', file, '--json'], { cwd }).stdout).runs[0].result.steps;

/** A scenario whose node `a` is an instance of the class in node.js, and whose node `b` sends it `beat` every 100 ms. */
const scenarioWith = (faults: string): string => `
import { always, asyncNodes, defineScenario, holds, pause } from 'orrery';
import { Member } from './node.js';
export default defineScenario({
  name: 'member', question: 'Why?', duration: '2s', expect: holds(), faults: () => [${faults}],
  build({ world }) {
    asyncNodes(world, 'peer', ['b'], (node) => void setInterval(() => node.send('a', 'beat'), 100));
    return { nodes: asyncNodes(world, 'member', ['a'], (node) => {
      const member = new Member(node);
      node.show(() => member);
      node.listen({ beat: () => member.beat() });
    }) };
  },
  checks: ({ nodes }) => [always('few', (view) => (view.state(nodes[0])?.beats ?? 0) < 3)],
});`;

describe('the command', () => {
  test('distinguishes files of the same name, and prints the code of the deciding step once', () => {
    const cwd = project(SOURCE_PROJECT);
    const line = lineOf('follower/node.ts', 'committed = true');
    const steps = stepsIn(cwd, 'copy.ts');
    expect(steps.filter(({ excerpt }) => excerpt).map(({ source }) => source)).toEqual([`follower/node.ts:${line}`]);
    const printed = runOrrery(['run', 'copy.ts'], { cwd }).stdout.match(/^ +>? +\d+ \|.*/gm);
    expect(printed).toHaveLength(5);
    expect(printed.filter((text) => text.includes('>'))).toEqual([expect.stringContaining('this.committed = true')]);
  });

  test('cites the turn that made a change, among the turns that a pause has gathered at one instant', () => {
    const member = `export class Member {
      beats = 0;
      constructor() { setInterval(() => this.count(), 250); }
      beat() { this.beats = this.beats + 0 * this.beats; }
      count() { this.beats += performance.now() > 500 ? 3 : 0; }
    }`;
    const faults = "pause({ node: 'a', at: '10ms', for: '1s' })";
    const steps = stepsIn(project({ 'member.ts': scenarioWith(faults), 'node.js': member }), 'member.ts');
    expect(steps.find(({ changes }) => changes?.includes('beats: 0 → 3')).source).toMatch(/\b5$/);
  });

  test('cites the body of an async method that TypeScript has down-levelled, and not its wrapper', () => {
    const member = `const __awaiter = (self, body) => new Promise((resolve) => {
      const steps = body.apply(self);
      const step = ({ done, value }) => (done ? resolve(value) : value.then((v) => step(steps.next(v))));
      step(steps.next());
    });
    export class Member {
      beats = 0;
      #node;
      constructor(node) { this.#node = node; }
      beat() {
        return __awaiter(this, function* () {
          yield this.#node.storage.put('beats', this.beats);
          this.beats++;
        });
      }
    }`;
    const steps = stepsIn(project({ 'member.ts': scenarioWith(''), 'node.js': member }), 'member.ts');
    const cited = new Set(steps.filter(({ node, source }) => node === 'a' && source).map(({ source }) => source));
    expect(cited).toEqual(new Set(['node.js:11 → 12', 'node.js:13']));
  });

  test('reads the file of a node that has its own modules', () => {
    const files = {
      'own.ts': `import { always, asyncNodes, defineScenario, holds } from 'orrery';
        export default defineScenario({
          name: 'own', question: 'Why?', duration: '1s', expect: holds(),
          build: ({ world }) => ({ nodes: asyncNodes(world, 'peer', ['a'], { main: './src/main.ts' }) }),
          checks: ({ nodes }) => [always('intact', (view) => !view.state(nodes[0])?.isBroken)],
        });`,
      'src/main.ts': `export default (node) => {
        const state = { isBroken: false };
        node.show(() => state);
        setTimeout(() => (state.isBroken = true), 100);
      };`,
    };
    const { excerpt } = stepsIn(project(files), 'own.ts').find((step) => step.excerpt);
    expect(excerpt.find(({ isMarked }) => isMarked).text).toContain('isBroken = true');
  });
});

test('only the code of the project is read', () => {
  const outside = project({ 'library.ts': 'export {};' });
  const folder = project({ ...SOURCE_PROJECT, '.env': 'KEY=1', 'big.js': ' '.repeat(300_000) });
  symlinkSync(join(outside, 'library.ts'), join(folder, 'linked.ts'));
  const read = projectSources({ file: join(folder, 'copy.ts') });
  expect(read(pathToFileURL(join(folder, 'leader/node.ts')).href)).toEqual({
    name: 'leader/node.ts',
    text: SOURCE_PROJECT['leader/node.ts'],
  });
  for (const name of ['node_modules/tagger/index.js', '.env', 'big.js', 'linked.ts', 'missing.ts'])
    expect([name, read(join(folder, name))]).toEqual([name, undefined]);
});

test('a restart and its loading have the line that loads the state', async () => {
  const main = async ({ show, storage, listen }) => {
    const state = { boots: 0 };
    show(() => state);
    state.boots = ((await storage.get('boots')) ?? 0) + 1; // loads
    listen({ ping() {} });
    await storage.put('boots', state.boots);
  };
  const scenario = defineScenario({
    name: 'boots',
    question: 'Why?',
    duration: '1s',
    expect: holds(),
    faults: () => [crash({ node: 'a', at: '100ms', for: '1ms' })],
    build: ({ world }) => void asyncNodes(world, 'node', ['a'], main),
    checks: () => [always('first', (view) => view.state('a')?.boots !== 2)],
  });
  const read = () => ({ name: 'own.ts', text: readFileSync(new URL(import.meta.url), 'utf8') });
  await inOwnTurn(() => {
    const recorded = run(scenario, { record: true });
    const { steps } = explain(recorded, scenario).result;
    const { files, stacks, lines } = sourcesOf({ ...recorded, steps }, scenario, read);
    const { row, lastRow } = steps.find(({ kind, at }) => kind === 'event' && at > 100_000);
    for (const one of [row, lastRow])
      expect(files[0].text.split('\n')[stacks[lines[one]][0].line - 1]).toMatch(/loads$/);
  });
});

describe('an actor', () => {
  const scenario = defineScenario({
    name: 'sample',
    question: 'Why?',
    duration: '1s',
    expect: holds(),
    build({ world }) {
      Reflect.set(world, 'mask', (data) => (typeof data === 'string' ? data.replaceAll('hunter2', '[masked]') : data));
      const actor = defineActor({
        role: 'node',
        init: () => ({ log: [], byKey: {}, size: 0, validUntil: 15_678 }),
        start: (_state, ctx) => ctx.setTimer('tick', '10ms'),
        timers: {
          tick(state, ctx) {
            state.log.push({ n: state.size });
            state.byKey[`k${state.size % 3}`] = state.size; // hunter2
            state.size = state.log.length;
            if (state.size < 6) ctx.setTimer('tick', '10ms');
          },
        },
      });
      return { node: world.node('a', { actor }) };
    },
    checks: ({ node }) => [always('short', (view) => view.state(node).size < 6)],
  });
  const readSource = () => ({ name: 'own.ts', text: readFileSync(new URL(import.meta.url), 'utf8') });
  const recorded = run(scenario, { record: true });

  test('has the line of each write, also of one in place, and its secrets are masked', () => {
    const { steps } = explain(recorded, scenario, { readSource }).result;
    const { files, stacks, writes } = sourcesOf({ ...recorded, steps }, scenario, readSource);
    const lines = files[0].text.split('\n');
    const written = Object.values(writes).flatMap((all) =>
      all.map(([field, i]) => [field, lines[stacks[i][0].line - 1]]),
    );
    expect(written).toHaveLength(18);
    for (const [field, code] of written) expect(code.trim()).toMatch(new RegExp(`^state\\.${field}`));
    const excerpt = JSON.stringify(steps.find((step) => step.excerpt).excerpt);
    for (const text of [files[0].text, excerpt])
      expect([text.includes('[masked]'), text.includes('hunter2')]).toEqual([true, false]);
  });

  test('has values that lead to the last row that changed them, and no unit that it has not declared', () => {
    const { trace } = recorded;
    const history = new StateHistory(trace);
    const textAt = (path, row) => canonicalJson(path.reduce((value, key) => value?.[key], history.at(0, row)) ?? null);
    for (let row = 1; row <= trace.at.length; row++)
      for (const field of statesAt(history, trace, { row, since: 0, nodes: ['a'] }).states[0].fields) {
        expect([field.text, field.isTime]).toEqual([textAt(field.path, row), false]);
        for (const path of [field.path, ...(field.parts ?? []).map(([key]) => [...field.path, key])]) {
          let expected = row;
          while (expected > 0 && textAt(path, expected) === textAt(path, expected - 1)) expected--;
          expect(history.lastWrite(0, path, row)).toBe(expected);
        }
      }
  });
});

test('a run of models has no sources', () => {
  const scenario = bundledScenarios.find(({ name }) => name === 'canary');
  const result = run(scenario, { record: { maxRows: 100 } });
  expect(sourcesOf(result, scenario, () => ({ name: 'any.ts', text: '' }))).toBeUndefined();
});

test('an acknowledged operation has certainly taken effect, even if the proof does not need it to', () => {
  const { result } = staleRead();
  const verdicts = result.verdicts.map((one) =>
    one.witness ? { ...one, witness: { ...one.witness, mandatory: [] } } : one,
  );
  const [{ bars }] = explainOperations({ ...result, verdicts });
  expect(bars.map(({ op, certain }) => [op.outcome, certain])).toEqual([
    ['ok', true],
    ['ok', true],
  ]);
});
