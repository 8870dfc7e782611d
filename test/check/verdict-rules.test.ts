/** Applies the real verdict rules to generated verdicts, in a stand-in for a run that has ended. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { s } from '../../sim/base/time.ts';
import { DEFAULT_CHECKS } from '../../sim/check/core/default-checks.ts';
import { SIMULATION_GAP } from '../../sim/check/core/gaps.ts';
import { SET_UP_PROBLEMS } from '../../sim/check/core/set-up-problems.ts';
import { START_UP_FAILURE } from '../../sim/check/core/start-up.ts';
import { steadyStateRules } from '../../sim/check/steady-state/steady-state.ts';
import { RequiredRecovery } from '../../sim/run/required-recovery.ts';
import { applyVerdictRules, VERDICT_RULES } from '../../sim/run/verdict-rules.ts';
import { scenarioOf } from '../run/ticking.ts';

const END = s(30);
const CONDITIONS =
  'extended early unloaded worsens baseline late idle missed unreachable dead gap cut lowered default recovers degraded web probing listed'.split(
    ' ',
  );

function verdictOf({ name, kind = 'always', group }, outcome) {
  const base = { check: name, id: name, kind, message: '', ...(group && { type: group, scope: name }) };
  if (outcome === 'irrelevant') return { ...base, status: 'undecided', unjudged: true, irrelevant: true };
  if (typeof outcome === 'string') return { ...base, status: outcome };
  return { ...base, status: 'violated', witness: { sentence: '', at: outcome, operations: [] } };
}

/** An outcome is a status, `irrelevant`, or the time of a violation. */
function runOf({ conditions, own = [], recovers = 'held', supplied = 'held' }) {
  const when = (condition, value) => (conditions.includes(condition) ? value : undefined);
  const spec = {
    role: 'client',
    [DEFAULT_CHECKS]: { finish: () => [verdictOf({ name: 'default' }, supplied)] },
    [SET_UP_PROBLEMS]: () =>
      when('unreachable', { onlyErrors: { component: 'api', since: 0, message: '', isUnreachable: true } }),
    [START_UP_FAILURE]: () => when('dead', { at: 0, isAtBoot: true, reason: '' }),
    [SIMULATION_GAP]: () => when('gap', { at: s(10), reason: '' }),
  };
  const world = {
    queue: { isClosed: false },
    nodes: [{ id: 'api', actor: { spec } }],
    freedoms: { hiddenUntil: 0 },
    network: { dead: { usesWeb: when('web', true), afterCrashes: [], dueAt: () => when('probing', s(60)) ?? 0 } },
    conditions: { extension: when('extended', { by: s(5) }) },
  };
  const faults = when('degraded', [{ fault: { stays: true } }]) ?? [];
  const view = { end: END, faults, firstFaultAt: when('early', s(1)) ?? s(5) };
  const declared = own.map((check, i) => ({ name: `check ${i}`, hasDefaultDeadline: true, ...check }));
  const recovery = new RequiredRecovery(
    when('default', scenarioOf({})) ?? { recovery: s(5) },
    world,
    declared,
    s(10),
    END,
  );
  const steady = steadyStateRules(when('worsens', { from: 0, until: END, peakAt: s(40), durationParam: 'duration' }));
  const facts = {
    world,
    review: (all) =>
      all
        .filter((one) => !when('lowered', one.kind === 'slo'))
        .map((one) => (when('cut', one.status === 'violated') ? { ...one, status: 'undecided' } : one)),
    board: { view, steadyState: steady?.(view) },
    declared,
    checks: recovery.checks,
    recovery,
    requests: { count: 1, ok: when('idle', 0) ?? 1, lastOpen: when('unloaded', 0) ?? END },
    events: 1,
    allowsReruns: true,
    isBaseline: conditions.includes('baseline'),
    isListed: conditions.includes('listed'),
    firstFaultAt: view.firstFaultAt,
    lateFaults: when('late', ['f1']) ?? [],
    missedSteps: when('missed', [verdictOf({ name: 'fault f2 starts' }, 'undecided')]),
    assertions: [verdictOf({ name: 'assertion' }, 'held')],
    rerun({ until, checks, params }) {
      if (params) return { verdicts: declared.map((check) => verdictOf(check, check.longer ?? s(35))) };
      if (checks === undefined)
        return when('recovers', {
          verdicts: declared.map((one) => verdictOf(one, 'held')),
          engine: { reached: until },
        });
      const [check, isServing] = checks();
      if (isServing) return { verdicts: [verdictOf(check, 'violated'), verdictOf(isServing, 'held')] };
      return check && when('recovers', { verdicts: [{ ...verdictOf(check, 'held'), measured: { value: s(9) } }] });
    },
  };
  return [recovery.checks.map((check) => verdictOf(check, check.outcome ?? recovers)), facts];
}

const outcome = fc.constantFrom('held', 'undecided', 'irrelevant', s(5), s(20));
const kind = fc.constantFrom('always', 'sometimes', 'eventually', 'history', 'slo');
const check = fc.record({ kind, group: fc.constantFrom(undefined, 'writes'), outcome, longer: outcome });
const runs = fc.record({
  conditions: fc.subarray(CONDITIONS),
  own: fc.array(check, { maxLength: 4 }),
  recovers: outcome,
  supplied: outcome,
});

function changesBetween(before, after) {
  // A duplicated verdict has two statuses, which no rule allows.
  const statusIn = (verdicts, name) => verdicts.flatMap((one) => (one.check === name ? one.status : [])).join();
  return [...before, ...after].flatMap(({ check: name }) => {
    const from = statusIn(before, name);
    const to = statusIn(after, name);
    if (from === to) return [];
    if (from === '') return `add ${to}`;
    if (to === '') return `remove ${from}`;
    if (to === 'held') return `pass ${from}`;
    return to === 'undecided' ? `withhold ${from}` : `change ${from} to ${to}`;
  });
}

test('each rule makes every change of status that it declares, and no other', async () => {
  const seen = new Set();
  for (const run of await fc.sample(runs, { numRuns: 1000 })) {
    const [evaluated, facts] = runOf(run);
    let verdicts = evaluated;
    for (const { name, apply } of VERDICT_RULES) {
      const before = Object.freeze(verdicts.map(Object.freeze));
      verdicts = apply(before, facts);
      for (const change of changesBetween(before, verdicts)) seen.add(`${name}: ${change}`);
    }
  }
  const declared = VERDICT_RULES.flatMap(({ name, may }) =>
    Object.entries(may).flatMap(([change, statuses]) => statuses.map((status) => `${name}: ${change} ${status}`)),
  );
  expect([...seen].sort()).toEqual(declared.sort());
});

test.each([
  [['worsens', 'late'], 'check 0', 'worsening'],
  [['late', 'idle'], 'check 0', 'fault-missed'],
  [['idle', 'missed'], 'check 0', 'no-progress'],
  [['late'], 'assertion', 'fault-missed'],
  [['late'], 'default', 'fault-missed'],
  [['missed', 'unreachable'], 'fault f2 starts', 'unreachable'],
  [['unreachable', 'dead'], 'api starts', 'start-up-failed'],
  [['dead', 'gap'], 'api starts', 'simulation-gap'],
])('under %j, the order of the rules gives “%s” the reason %s', (conditions, name, reason) => {
  const { verdicts } = applyVerdictRules(...runOf({ conditions, own: [{ outcome: 'held' }] }));
  expect(verdicts.find((one) => one.check === name)).toMatchObject({ status: 'undecided', reason });
});

test('a removed check is not applicable, even if a precondition has its id', () => {
  const own = [{ name: 'api starts', kind: 'sometimes', outcome: END }];
  const { verdicts, applicable } = applyVerdictRules(...runOf({ conditions: ['baseline', 'dead', 'gap'], own }));
  expect(verdicts.filter(({ id }) => id === 'api starts')).toMatchObject([{ kind: 'always' }]);
  expect(applicable.map(({ id }) => id)).not.toContain('api starts');
});
