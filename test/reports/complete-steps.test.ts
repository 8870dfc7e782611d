/** The steps of small runs are complete, and those of stuck systems show the loop or the awaited message. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { explainFailure, scenarioNamed } from '../../bench/steps/runs.ts';
import { requirementsOf, scoreSteps, TUNING_CASES } from '../../bench/steps/score.ts';
import { pageData } from '../../reports/html/page-data.ts';
import { stepsOf } from '../../reports/index.ts';
import { pastChanges } from '../../reports/page/engine/states-at.ts';
import { StateHistory } from '../../reports/views/state-history.ts';
import { always, crash, defineActor, defineScenario, eventually, holds, isolate, run } from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { makeFolder } from '../support/folders.ts';

const linesOf = ({ text, changes = [] }) => [text, ...changes].join('\n');

/** Searches a fixture, and returns the steps of its first finding with the code that each one names. */
async function foundSteps(name) {
  const file = `test/fixtures/protocols/${name}.ts`;
  const folder = makeFolder('steps');
  await attempt(['search', file, '--seed', '1', '--schedules', '300', '--bail', '--jobs', '1', '--out', folder]);
  const { out } = await attempt(['replay', 'last', '--out', folder, '--json']);
  rmSync(folder, { recursive: true });
  const lines = readFileSync(file, 'utf8').split('\n');
  const { steps } = JSON.parse(out.join('\n')).runs[0].result;
  return steps.map((step) => ({ ...step, code: lines[step.source?.split(':')[1] - 1] }));
}

/** `a` sends numbers to `b`. `c` counts alone, so it is outside the causal past of `b`. */
function counting(count, checks, faults = []) {
  const actor = (to = undefined) =>
    defineActor({
      role: 'counter',
      init: () => ({ n: 0 }),
      start: (_state, ctx) => ctx.setTimer('tick', '10ms'),
      timers: {
        tick(state, ctx) {
          if (++state.n < count) ctx.setTimer('tick', '10ms');
          if (to) ctx.send(to, 'add', {});
        },
      },
    });
  const sink = defineActor({ role: 'sink', init: () => ({ n: 0 }), on: { add: (state) => void state.n++ } });
  const scenario = defineScenario({
    name: 'counting',
    question: 'Why?',
    duration: '5s',
    build({ world }) {
      world.node('a', { actor: actor(world.node('b', { actor: sink })) });
      world.node('c', { actor: actor() });
    },
    checks: () => checks,
    expect: holds(),
  });
  return run(scenario, { record: true, faults });
}
const reaching = (count) => counting(count, [always('low', (view) => (view.state('b')?.n ?? 0) < count)]);

test('a small causal past is shown whole and in order, and a larger one is not', () => {
  const nodesOf = (count) => stepsOf(reaching(count)).flatMap(({ kind, node }) => (kind === 'event' ? node : []));
  expect(nodesOf(7).join('')).toBe('ab'.repeat(7));
  expect(nodesOf(30).length).toBeLessThan(10);
});

test("the page's list has every state change in the causal past, in pages", () => {
  const result = reaching(150);
  const { trace } = result;
  const page = (before) => pastChanges(new StateHistory(trace), trace, { ends: pageData(result).pastEnds, before });
  const last = page(Infinity);
  const first = page(last.events[0].row);
  expect([last.earlier, first.earlier]).toEqual([first.events.length, 0]);
  const changes = [...first.events, ...last.events].filter(({ row }) => trace.at[row - 1] > 0);
  expect(changes.map(({ row }) => trace.nodes[trace.node[row - 1]]).join('')).toBe('ab'.repeat(150));
  expect(changes.at(-1).changes).toEqual([{ path: 'n', keys: ['n'], before: '149', after: '150' }]);
});

test('a system that waits in silence shows its last progress and the message that never came', () => {
  const done = eventually('done', (view) => view.state('b').n === 100, { within: '1s' });
  const result = counting(100, [done], [isolate({ node: 'b', at: '995ms', for: '50ms' })]);
  const events = stepsOf(result).filter(({ kind, node }) => kind === 'event' && node === 'b');
  expect(events.at(-2).changes).toContain('n: 98 → 99');
  expect(result.trace.kinds[result.trace.kind[events.at(-1).row - 1]]).toBe('drop');
});

test('a small stuck run also shows the nodes that its check did not read', () => {
  const result = counting(2, [eventually('done', (view) => view.state('a').n === 3, { within: '1s' })]);
  const nodes = stepsOf(result).flatMap(({ kind, node }) => (kind === 'event' ? node : []));
  expect(nodes.toSorted().join('')).toBe('aabbcc');
});

test('a stuck system shows its last progress, its loop, and the values at the deadline @slow', async () => {
  const steps = await foundSteps('stray-reject');
  expect(steps.map(linesOf).join('\n')).toMatch(/match\.f\d: 7 → 8[^]*snapshot: 0 → 10[^]*ok: false.*\n.* 20 times/);
  expect(steps.at(-1)).toMatchObject({
    at: 2_200_000,
    kind: 'violation',
    text: expect.stringContaining('leader.last = 22'),
  });
});

test('a step names its own handler, beside a simultaneous message and a journal @slow @long', async () => {
  const steps = await foundSteps('late-end');
  expect(
    steps.find(({ changes }) => changes?.some((text) => /^fate\.t\d+a = (committed|aborted)$/.test(text))).code,
  ).toContain('write(ctx, { commit })');
});

test('no step is only the name of its node @slow', async () => {
  const steps = await foundSteps('bare-step');
  expect(steps.filter(({ kind }) => kind === 'event')).toHaveLength(5);
  expect(steps.filter(({ text, node }) => text === node)).toEqual([]);
});

const explained = (name) => explainFailure(scenarioNamed(name), { result: run(scenarioNamed(name)) });

test.each([
  'recovering-voter',
  'consistent-index',
  'crash-in-recovery',
  'early-ack',
  'clock-restart',
  'double-charge',
  'split-brain',
  'url-shortener',
  'dynamo-store',
])('the steps of %s have the events that the corpus requires @slow', (name) => {
  const result = explained(name);
  const required = requirementsOf(TUNING_CASES[name], result);
  expect(scoreSteps(required, result).missing).toEqual([]);
  expect(scoreSteps(required, { ...result, steps: [] }).missing).toHaveLength(required.length);
});

test.each(['chat-service', 'notification-service'])(
  'the steps of the design %s have no states or payloads @slow',
  (name) => {
    const events = explained(name).steps.filter(({ kind }) => kind === 'event');
    expect(events.length).toBeGreaterThan(1);
    expect(events.filter((step) => /[{`→]/.test(linesOf(step)))).toEqual([]);
  },
);

test('the steps of a missed SLO say what the requests wait for @slow', () => {
  const scenario = scenarioNamed('url-shortener');
  const faults = [crash({ node: 'links.1', at: '3s', for: '3s' })];
  const result = run(scenario, { params: { 'links.read-from': 'primary' }, faults, record: { isLight: true } });
  const steps = stepsOf({ ...result, leadingCheck: 'p99' });
  expect(steps.map(linesOf)).toContainEqual(expect.stringMatching(/^redis [^]*wait/));
});
