/** Tests how the reports of actors, such as gaps and start-up failures, and pending work change the verdicts of a run. */
import { expect, test } from '@jest/globals';
import { skippedBySeed } from '../../sim/check/core/applicability.ts';
import { CheckRunner } from '../../sim/check/core/check-runner.ts';
import { DEFAULT_CHECKS, defaultVerdicts } from '../../sim/check/core/default-checks.ts';
import { SIMULATION_GAP, undecidedAfterGaps } from '../../sim/check/core/gaps.ts';
import { withCause } from '../../sim/check/core/loss.ts';
import { withPending } from '../../sim/check/core/pending.ts';
import { SET_UP_PROBLEMS, setUpVerdicts, undecidedIfUnreachable } from '../../sim/check/core/set-up-problems.ts';
import { START_UP_FAILURE, startUpVerdicts } from '../../sim/check/core/start-up.ts';
import { validateChecks, validateVerdict } from '../../sim/check/core/validation.ts';
import { s, SimulationError } from '../../sim/index.ts';

const worldOf = (...specs) => ({
  observers: [],
  finishChecks: (finish) => finish(),
  nodes: specs.map((spec, i) => ({ id: `n${i}`, actor: { spec } })),
});
const held = { check: 'mine', kind: 'always', status: 'held', message: '' };
const violated = (witness = {}) => ({ ...held, status: 'violated', witness });
const outcomeOf = ({ status, reason }) => reason ?? status;
const gapAt = (at) => ({ [SIMULATION_GAP]: () => ({ at, reason: 'unsupported' }) });
const client = (onlyErrors) => ({ role: 'client', [SET_UP_PROBLEMS]: () => ({ onlyErrors }) });
const errors = { component: 'api', since: s(2), message: '' };

test('only an invariant that was violated before the first gap keeps its verdict', () => {
  const verdicts = [violated({ at: 4 }), violated({ at: 5 }), { ...violated({ at: 4 }), kind: 'history' }, held];
  const result = undecidedAfterGaps(verdicts, worldOf(gapAt(9), {}, gapAt(5)));
  expect(result.map(outcomeOf)).toEqual(['violated', ...Array(4).fill('simulation-gap')]);
  expect(result.at(-1)).toMatchObject({ scope: 'n2', witness: { at: 5 } });
});

test('a check that throws at the end aborts the run, unless the simulation has a gap', () => {
  const check = { name: 'mine', kind: 'always', begin: () => ({ finish: () => JSON.parse('') }) };
  const finish = (spec) => new CheckRunner(worldOf(spec), {}, [check]).finish([], () => undefined);
  expect(finish(gapAt(1)).map(outcomeOf)).toEqual(['simulation-gap']);
  expect(() => finish({})).toThrow(SimulationError);
});

test.each([
  [undefined, false, ['start-up-failed']],
  [6, false, ['start-up-failed']],
  [5, false, []],
  [5, true, ['start-up-failed']],
])('a start-up failure at 5 counts unless a fault can explain it: fault at %s, boot %s', (at, isAtBoot, expected) => {
  const world = worldOf({}, { [START_UP_FAILURE]: () => ({ at: 5, isAtBoot, reason: '' }) });
  expect(startUpVerdicts(world, at).map(outcomeOf)).toEqual(expected);
});

test('a component with only errors gets one verdict, which an early fault or gap excuses', () => {
  const world = worldOf(client(), client(errors), client(errors));
  expect(setUpVerdicts(world)).toMatchObject([{ status: 'undecided', reason: 'only-errors', scope: 'api' }]);
  expect([s(3) - 1, s(3)].map((at) => setUpVerdicts(world, at)[0].unjudged)).toEqual([true, undefined]);
  expect([s(2), s(2) + 1].map((at) => setUpVerdicts(worldOf(client(errors), gapAt(at))).length)).toEqual([0, 1]);
  const setUp = { ports: [80] };
  expect(setUpVerdicts(worldOf(client({ ...errors, setUp })))).toMatchObject([{ reason: 'unreachable', setUp }]);
});

test('an unreachable service withholds the verdicts about its instances, or all if no other had load', () => {
  const down = client({ ...errors, isUnreachable: true });
  const verdicts = [held, ...['api', 'api-12', 'api-docs'].map((id) => violated({ nodes: ['db', id] }))];
  const withheld = (world, at) =>
    undecidedIfUnreachable(verdicts, world, at).flatMap(({ reason }, i) => (reason === 'unreachable' ? i : []));
  expect(withheld(worldOf(down, {}), s(3))).toEqual([0, 1, 2, 3]);
  expect(withheld(worldOf(down), s(3) - 1)).toEqual([]);
  expect(withheld(worldOf(down, client()))).toEqual([1, 2]);
  expect(withheld(worldOf(client(errors)))).toEqual([]);
});

test('a default check is violated if any actor says so, unless the scenario replaces it', () => {
  const world = worldOf(...[held, violated(), held].map((one) => ({ [DEFAULT_CHECKS]: { finish: () => [one] } })));
  expect([...defaultVerdicts(world, {}, [{ name: 'other' }])]).toEqual([violated()]);
  expect([...defaultVerdicts(world, {}, [{ name: 'mine' }])]).toEqual([]);
});

test.each([
  [{ pending: 0, done: 0, isKnown: false }, 'held', undefined],
  [{ pending: 2, done: 1, isKnown: true }, 'held', 2],
  [{ pending: 2, done: 0, isKnown: true }, 'work-pending', 2],
  [{ pending: 2, done: 1, isKnown: false }, 'state-unreadable', undefined],
])('the backlog %j makes a pass %s, and never hides a violation', (work, outcome, pending) => {
  const verdict = withPending(held, work);
  expect([outcomeOf(verdict), verdict.pending]).toEqual([outcome, pending]);
  expect(withPending(violated(), work).status).toBe('violated');
});

test.each([
  [{}, []],
  [{ isStorm: true }, ['latency']],
  [{ extension: { by: 1 } }, ['recovery']],
])('the conditions %j explain the missing verdicts of %j', (conditions, names) => {
  const declared = [
    { name: 'latency', kind: 'slo' },
    { name: 'recovery', kind: 'slo', recoveryTime: 1 },
    { name: 'mine', kind: 'slo' },
    { name: 'safety', kind: 'always' },
  ];
  expect(skippedBySeed(declared, [held], conditions).map(({ subject }) => subject)).toEqual(names);
});

test('a loss in a failover names the faults on the node between the acknowledgement and the failover', () => {
  const faults = [
    { id: 'permanent' },
    { id: 'until the acknowledgement', until: 10 },
    { id: 'from the failover', at: 20 },
    { id: 'earlier', until: 9 },
    { id: 'later', at: 21 },
    { id: 'elsewhere', nodes: ['b'] },
    { id: 'without effect', effects: 0 },
  ].map((fields) => ({ at: 0, nodes: ['a'], effects: 1, ...fields }));
  const failovers = [9, 20, 30].map((at) => ({ kind: 'failover', node: 'a', at }));
  const lost = violated({ lost: { operation: 0 } });
  const witness = withCause(lost.witness, [{ node: 'a', completedAt: 10 }], failovers, faults);
  expect(witness.lost.by).toMatchObject({ at: 20, faults: faults.slice(0, 3).map(({ id }) => id) });
});

test('a missing check and an incomplete witness are rejected', () => {
  expect(() => validateChecks([null], 'checks')).toThrow('checks[0]');
  expect(() => validateVerdict(violated(null), 'mine')).toThrow('witness.sentence');
  expect(() => validateVerdict(violated({ sentence: '', at: 0 }), 'mine')).toThrow('witness.operations');
});
