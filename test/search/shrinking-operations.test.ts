/** The removal of operations, against a failure whose condition is a plain function of those that are left. */
import { expect, test } from '@jest/globals';
import { defineActor, defineScenario, holds, ms } from '../../sim/index.ts';
import { removeOperations } from '../../sim/search/shrinking/minimise-operations.ts';
import { shrink } from '../../sim/search/shrinking/minimise.ts';
import { ShrinkState } from '../../sim/search/shrinking/shrink-state.ts';
import { Oracle } from '../../sim/search/trials/oracle.ts';
import { always, down, needs, nodesOf, property, runsWhere, trialOf, violating } from './stub-runs.ts';

const upTo = (length) => Array.from({ length }, (_, n) => n);

/** The operation `n` starts after `n` + 1 ms. Two clients take turns, and every fourth operation has the same key. */
function workload(count, witness) {
  const client = (first) =>
    defineActor({
      role: 'client',
      init: () => ({ n: first }),
      start: (_state, ctx) => ctx.setTimer('next', ms(first + 1)),
      timers: {
        next(state, ctx) {
          if ((state.n += 2) < count) ctx.setTimer('next', ms(2));
          ctx.completed(ctx.invoked({ f: 'read', key: `k${state.n % 4}` }), 'ok');
        },
      },
    });
  const scenario = defineScenario({
    name: 'workload',
    question: 'Which operations matter?',
    duration: '10s',
    recovery: false,
    build({ world }) {
      for (const first of [0, 1]) world.node(`c${first}`, { actor: client(first) });
      for (const id of ['n1', 'n2']) world.node(id, { actor: defineActor({ role: 'server', init: () => ({}) }) });
    },
    checks: () => [],
    expect: holds(),
  });
  return violating(scenario, { at: ms(count), ...witness });
}

function operationsOf({ limited: { only, before = Infinity } = {} }, count) {
  const listed = only && [0, 1].flatMap((first) => only[`c${first}`].map(({ n }) => 2 * n + first));
  return (listed ?? upTo(count)).filter((n) => ms(n + 1) < before).sort((a, b) => a - b);
}

function removed(count, fails, { witness, faults = [], budget = 1_000, scenario = workload(count, witness) } = {}) {
  const runs = runsWhere((trial) => fails(operationsOf(trial, count), trial), 'eventually', { scenario });
  const m = new ShrinkState(new Oracle(runs, { property, budget }), trialOf(faults, { params: {} }));
  let reports = 0;
  m.onStep = () => reports++;
  removeOperations(m);
  const tried = runs.tried.map((trial) => operationsOf(trial, count));
  return { left: operationsOf(m.trial, count), tried, reports, m };
}

const needing =
  (...needed) =>
  (left) =>
    needed.every((n) => left.includes(n));

test.each([[[]], [[0]], [[39]], [[7, 8, 30]]])('exactly the operations %j stay, as one reported step', (needed) => {
  const { left, reports, m } = removed(40, needing(...needed));
  expect([left, reports, m.trial.limited.keepsJobs]).toEqual([needed, 1, true]);
  expect(m.onStep).toBeDefined();
});

test('the first guesses are the witness’s operations, those of its keys, and all up to the violation', () => {
  const { tried } = removed(20, needing(19), { witness: { operations: [9], at: ms(5) } });
  expect(tried.slice(0, 3)).toEqual([[9], [1, 5, 9], upTo(10)]);
  expect(removed(20, needing(19), { witness: { at: ms(5) } }).tried.slice(0, 2)).toEqual([[], upTo(5)]);
});

test('a race that the removal of earlier operations destroys gets another seed', () => {
  const witness = { operations: [29, 37], at: ms(38) };
  const fails = (some, { seed }) => needing(29, 33, 37)(some) && (some.length === 40 || seed.endsWith('~3'));
  const { left, m } = removed(40, fails, { witness });
  expect([left, m.trial.seed.endsWith('~3')]).toEqual([[29, 33, 37], true]);
});

test('a failure that needs its load keeps it after a few runs, and reports no step', () => {
  const { left, tried, reports } = removed(200, (some) => some.length === 200);
  expect([left.length, tried.length, reports]).toEqual([200, 1 + 16, 0]);
});

test('a failure that needs half of its load takes a bounded number of runs', () => {
  const { left, tried } = removed(200, needing(...upTo(200).filter((n) => n % 32 < 12)));
  expect([left.length < 200, tried.length <= 101]).toEqual([true, true]);
});

test('no operation goes whose absence alone would cause the failure, and undone steps are not counted', () => {
  const fails = (left, { faults }) => left.includes(7) && (faults.length > 0 || !left.includes(3));
  const { left, m, tried } = removed(16, fails, { faults: [down(1)] });
  expect(left).toEqual([3, 7]);
  const smaller = tried.filter(needing(3, 7)).map(({ length }) => length);
  expect(m.kept.operations).toBeLessThanOrEqual(new Set(smaller).size);
});

test('the run without faults is needed only once if it passes', () => {
  let faultless = 0;
  const fails = (left, { faults }) => (faults.length === 0 ? (faultless++, false) : left.includes(7));
  expect([removed(16, fails, { faults: [down(1)] }).left, faultless]).toEqual([[7], 1]);
});

test('nothing is tried without a budget, or if the observed run lacks the failure', () => {
  expect(removed(8, always, { budget: 0 }).tried).toEqual([]);
  expect(removed(8, always, { scenario: { ...workload(8), checks: () => [] } }).tried).toEqual([]);
});

test('a workload that is too long for a list is cut off, and listed if that is enough @slow', () => {
  expect(removed(4_002, needing(100)).left).toEqual([100]);
  const { m } = removed(4_002, needing(4_001));
  expect([m.trial.limited.only, m.trial.limited.before < ms(4_200)]).toEqual([undefined, true]);
});

test.each([
  ['operations', [{}], undefined, [[5], '1']],
  ['only background jobs', [{ background: true }], undefined, [upTo(8), '12']],
  ['a wrong final state', [{}], { isFinalState: true }, [upTo(8), '12']],
])('shrinking a run with %s removes them, and then faults, only if that is sound', (_, operations, witness, kept) => {
  const fails = (trial) => {
    const left = operationsOf(trial, 8);
    return left.includes(5) && needs(left.length > 1 ? '12' : '1')(trial);
  };
  const runs = runsWhere(fails, 'eventually', { scenario: workload(8), details: () => ({ operations, witness }) });
  const { trial } = shrink(runs, trialOf([down(1), down(2)], { params: {} }), { property });
  expect([operationsOf(trial, 8), nodesOf(trial)]).toEqual(kept);
});
