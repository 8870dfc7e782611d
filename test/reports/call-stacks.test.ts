/** Steps lead to the faulty line, and say nothing untrue on the way. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Events } from '../../explain/trace/events.ts';
import { Frequencies } from '../../explain/trace/frequencies.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { parseKnownFile } from '../../harness/load/known-file.ts';
import { defineActor, defineScenario, holds, parseRepro, run } from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { designOf } from '../support/design.ts';
import { runStarter } from './starters.ts';

const project = temporaryFolders('stacks');
const fixture = (name) => resolve('test/fixtures/steps', name);
const lineOf = (text, code) => text.split('\n').findIndex((line) => line.includes(code)) + 1;
const lineIn = (name, code) => lineOf(readFileSync(fixture(name), 'utf8'), code);
const resultOf = (args, files = {}) =>
  JSON.parse(runOrrery(['run', ...args, '--json'], { cwd: project(files) }).stdout).runs[0].result;
const distinctLine = ({ stack }) => stack.find(({ isDistinct }) => isDistinct).line;
const wholeText = ({ text, changes = [] }) => [text, ...changes].join('\n');

describe('a read that does not wait for its repair @slow', () => {
  const ARGS = ['--seed', '30', '--faults', fixture('slow-links.json')];

  test('has a step for the messages in flight, whose code is the line that does not await them', () => {
    const { steps } = resultOf([fixture('store-scenario.ts'), ...ARGS]);
    const [culprit, ...others] = steps.filter(({ excerpt }) => excerpt);
    expect([culprit.node, distinctLine(culprit), others]).toEqual(['bob', lineIn('store.ts', 'BUG'), []]);
    expect(wholeText(culprit)).toMatch(/`store`.* r2, r3$/);
    // A write in a private method is seen, with its caller.
    const merge = steps.find(({ changes }) => changes?.[0].startsWith('entries.x'));
    expect(merge.stack.slice(0, 2).map(({ callee }) => callee)).toEqual(['Replica.#merge', 'Replica.store']);
    expect(new Set(steps.map(({ source }) => source)).size).toBeGreaterThan(4);
  });
});

const scenarioWith = (
  code,
) => `import { always, asyncNodes, defineScenario, holds, linearizable, register } from 'orrery';
import { setTimeout as sleep } from 'node:timers/promises';
${code}
export default defineScenario({ name: 'own', question: 'Why?', duration: '2s', expect: holds(), build, checks });`;

test('the stragglers of a quorum are no work in flight, and a reply has the line that returned it @slow', () => {
  const text = scenarioWith(`
class Replica {
  #value = null;
  write(value) { this.#value = value; }
  read(isLazy) {
    const value = this.#value;
    if (isLazy)
      return 'nothing'; // returns
    return value;
  }
}
function build({ world }) {
  asyncNodes(world, 'replica', ['a', 'b'], ({ listen, show }) => {
    const replica = new Replica();
    show(() => replica);
    listen({ write: (value) => replica.write(value), read: () => replica.read(true) });
  });
  asyncNodes(world, 'client', ['ann'], async ({ call, operation }) => {
    const write = (to) => call(to, 'write', 'v1');
    await operation({ f: 'write', key: 'x', input: 'v1' }, () => Promise.any(['a', 'b'].map(write)).then(() => {}));
    await operation({ f: 'read', key: 'x' }, () => call('a', 'read'));
  });
}
function checks() { return [linearizable(register())]; }`);
  const faults = JSON.stringify([
    { kind: 'link-delay', from: ['ann'], to: ['b'], at: '0s', for: '1s', extra: '100ms' },
  ]);
  const { steps } = resultOf(['own.ts', '--faults', faults], { 'own.ts': text });
  const shown = steps.find(({ excerpt }) => excerpt);
  expect([shown.node, distinctLine(shown)]).toEqual(['a', lineOf(text, '// returns')]);
});

test.each([
  ['an assignment that starts a method', 'this.#count = (value * performance.now()) / 90;'],
  ['an increment within an expression', 'const job = { id: (this.#count += value), value };'],
  ['a call whose argument reads the field', 'this.#counts.set(1, this.#get() + value);'],
])('a write is at its own line: %s @slow', (_name, statement) => {
  const text = scenarioWith(`
class Counter {
  #count = 0;
  #counts = new Map();
  get total() { return this.#count + this.#get(); }
  add() {
    this.#set(1); // calls
  }
  #get() {
    return this.#counts.get(1) ?? 0;
  }
  #set(value) {
    ${statement}
    return value;
  }
}
function build({ world }) {
  asyncNodes(world, 'counter', ['a'], ({ show }) => {
    const counter = new Counter();
    show(() => ({ counter }));
    setInterval(() => counter.add(), 100);
  });
}
function checks() { return [always('few', (view) => (view.state('a')?.counter.total ?? 0) < 2)]; }`);
  const step = resultOf(['own.ts'], { 'own.ts': text }).steps.find(({ excerpt }) => excerpt);
  expect([step.stack[0].line, distinctLine(step)]).toEqual([lineOf(text, statement), lineOf(text, '// calls')]);
});

test.each([
  ['a write that a crash has lost', "void storage.put('n', 1);", 'void storage.put'],
  ['a restart that changes a value', "await storage.put('other', 1);", '// loads'],
])('the code that is shown is that of %s @slow', (_name, store, marked) => {
  const text = scenarioWith(`
class Sender {
  #sent = 0;
  async open(storage) {
    this.#sent = (await storage.get('n')) ?? 0; // loads
  }
  async run(storage, send) {
    if (this.#sent > 0) return;
    ${store}
    send('b', 'ping');
    this.#count();
  }
  #count() { ${marked === '// loads' ? 'this.#sent++;' : ''} }
}
function build({ world }) {
  asyncNodes(world, 'sender', ['a'], async ({ show, storage, send }) => {
    const sender = new Sender();
    await sender.open(storage);
    show(() => sender);
    await sleep(100);
    await sender.run(storage, send);
  });
  asyncNodes(world, 'receiver', ['b'], ({ show, listen }) => {
    const state = { pings: 0 };
    show(() => state);
    listen({ ping: () => void state.pings++ });
  });
}
function checks() { return [always('once', (view) => (view.state('b')?.pings ?? 0) < 2)]; }`);
  const faults = JSON.stringify([
    { kind: 'disk-slow', node: 'a', at: '50ms', for: '200ms', factor: marked === '// loads' ? 1.5 : 100_000 },
    { kind: 'crash', node: 'a', at: '200ms', for: '100ms' },
  ]);
  const { steps } = resultOf(['own.ts', '--faults', faults], { 'own.ts': text });
  expect(distinctLine(steps.find(({ excerpt }) => excerpt))).toBe(lineOf(text, marked));
});

test('events that set and clear a flag are opposite, and those that both set it are not', () => {
  const actor = defineActor({
    role: 'lamp',
    init: () => ({ count: 0, isOn: false }),
    start: (_state, ctx) => ctx.setTimer('tick', '10ms'),
    timers: {
      tick(state, ctx) {
        state.count++;
        state.isOn = !state.isOn;
        if (state.count < 3) ctx.setTimer('tick', '10ms');
      },
    },
  });
  const build = ({ world }) => ({ node: world.node('a', { actor }) });
  const scenario = defineScenario({
    name: 'lamp',
    question: 'Why?',
    duration: '1s',
    expect: holds(),
    build,
    checks: () => [],
  });
  const { trace, nodes } = run(scenario, { record: true });
  const events = new Events(trace, nodes);
  const frequencies = new Frequencies(events, 0);
  const [on, off, onAgain] = events.all.filter((event) => events.kind(event) === 'timer');
  expect([frequencies.areOpposite(on, off), frequencies.areOpposite(on, onAgain)]).toEqual([true, false]);
});

test('a tab that goes offline and online has a step for each, with its listener, and the value of the final check @slow', () => {
  const faults = JSON.stringify([{ kind: 'isolate', node: 'ann', at: '990ms', for: '40ms' }]);
  const { steps } = resultOf([fixture('tab-scenario.ts'), '-p', 'event=network', '--faults', faults]);
  const [, offline, timer, online, last] = steps;
  expect([offline.text, timer.at, online.text]).toEqual([
    expect.stringMatching('offline'),
    1e6,
    expect.stringMatching('online'),
  ]);
  expect([offline, online].map(distinctLine)).toEqual(
    ['const stop', 'if (isWaiting)'].map((code) => lineIn('tab.ts', code)),
  );
  expect(last.text).toContain('ann.isPolling = false');
});

test('the class starter marks the line that wrote the stale value, after the invalidation that came too early @slow @long', () => {
  const { stdout, lineOf: at } = runStarter('class', project);
  expect(stdout.match(/> \d+(?= \|)/g)).toEqual([`> ${at('cache.ts', 'entries.set')}`]);
  const [invalidation, fill] = ['entries.delete', 'entries.set'].map((code) =>
    stdout.indexOf(`cache.ts:${at('cache.ts', code)}\n`),
  );
  expect([invalidation > 0, invalidation < fill]).toEqual([true, true]);
});

test('a loss through a failover is dated at the event that removes the write', () => {
  const result = run(designOf(bundledScenarios, 'split-brain'), { record: true });
  const { at, node } = stepsOf(result).find(({ kind }) => kind === 'violation');
  const { input } = result.operations[result.verdicts[0].witness.lost.operation];
  const removals = Object.entries(result.trace.changes).filter(
    ([row, changes]) =>
      result.trace.nodes[result.trace.node[row - 1]] === node &&
      changes.some(({ path, before }) => path[0] === 'log' && JSON.stringify(before)?.includes(`"${input}"`)),
  );
  expect(removals.map(([row]) => result.trace.at[row - 1])).toEqual([at]);
});

describe('the title of exactlyOnce @slow', () => {
  const FILE = fixture('lost-not-twice-scenario.ts');
  const OLD = 'no operation takes effect twice';

  test('fits a lost operation', () => {
    expect(resultOf([FILE]).verdicts[0]).toMatchObject({
      check: 'each operation takes effect once',
      status: 'violated',
    });
  });

  test('is translated in a repro and in a known finding of 0.9.0', () => {
    const cwd = project({ 'own.orrery.ts': readFileSync(FILE, 'utf8') });
    runOrrery(['run', 'own.orrery.ts', '--out', '.'], { cwd });
    const repro = readFileSync(`${cwd}/last.repro.json`, 'utf8').replaceAll('each operation takes effect once', OLD);
    const stored = { ...JSON.parse(repro), engine: '0.9.0' };
    expect(stored.violated).toEqual([OLD]);
    expect(parseRepro(stored).violated).toEqual(['each operation takes effect once']);
    const known = `- { scenario: lost-not-twice, check: ${OLD}, faults: [], reason: accepted }`;
    expect(parseKnownFile(known, 'known.yaml').entries[0].check).toBe('each operation takes effect once');
  });
});
