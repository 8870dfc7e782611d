/** Trials of the design `pair`, and runs whose verdict is a plain function of the trial. */
import { crash, s, schedule } from '../../sim/index.ts';
import { ShrinkState } from '../../sim/search/shrinking/shrink-state.ts';
import { Oracle } from '../../sim/search/trials/oracle.ts';
import { pair } from './toy-designs.ts';

export const property = 'check';
export const always = () => true;
export const trialOf = (faults, fields) => ({
  seed: 'seed',
  params: { nodes: 6 },
  faults: schedule(faults),
  ...fields,
});
export const down = (n, at = s(n), length = s(1)) => crash({ node: `n${n}`, at, for: length });
export const nodesOf = ({ faults }) => faults.map(({ node }) => node.slice(1)).join('');
export const needs = (digits) => (trial) => [...digits].every((digit) => nodesOf(trial).includes(digit));
export const endOf = (fault) => fault.at + (fault.for ?? Infinity);

/** Returns `pair` with these limits on its faults. */
export const limitedTo = (limits) => ({ ...pair, nemesis: { ...pair.nemesis, limits: () => limits } });

/** Returns a scenario whose real runs all violate the check, with this witness, so that only a stub decides. */
export function violating(scenario, witness) {
  const check = { name: property, kind: 'eventually', promise: property };
  const verdict = { check: property, kind: check.kind, status: 'violated', message: 'no' };
  const finish = () => ({ ...verdict, witness: { sentence: 'no', at: 0, operations: [], ...witness } });
  return { ...scenario, checks: () => [{ ...check, begin: () => ({ finish }) }] };
}

/**
 * Stands in for the runs of a scenario. `fails` returns a boolean, or the status of the check. `details` returns the
 * check's witness and further fields of a result.
 */
export function runsWhere(fails, kind = 'always', { scenario = pair, details = () => ({}) } = {}) {
  const runs = { scenario, count: 0, limit: Infinity, tried: [], repeats: always, checkLimit() {} };
  runs.of = runs.confirmed = (trial) => {
    const answer = fails(trial);
    const status = typeof answer === 'string' ? answer : answer ? 'violated' : 'held';
    if (!runs.tried.includes(trial)) runs.count = runs.tried.push(trial);
    const { witness, ...fields } = details(trial);
    const verdicts = [{ check: property, id: property, kind, status, witness }];
    return {
      result: { status, verdicts, operations: [], faults: [], diagnostics: [], engine: { events: 1 }, ...fields },
    };
  };
  return runs;
}

/** Applies a pass, and returns the trial that it keeps, with all that it has tried. */
export function after(pass, trial, fails, { reanchoring, fixed, scenario } = {}) {
  const runs = runsWhere(fails, 'always', { scenario });
  const m = new ShrinkState(new Oracle(runs, { property, budget: 1_000 }), trial, reanchoring, fixed);
  pass(m);
  return { ...m.trial, tried: runs.tried, steps: m.kept };
}
