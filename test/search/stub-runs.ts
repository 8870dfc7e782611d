/** Trials of the design `pair`, and runs whose verdict is a plain function of the trial. */
import { crash, s, schedule } from '../../sim/index.ts';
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

/** Stands in for the runs of a scenario. `fails` returns a boolean, or the status of the check. */
export function runsWhere(fails, kind = 'always') {
  const runs = { scenario: pair, count: 0, limit: Infinity, tried: [], repeats: always, checkLimit() {} };
  runs.of = runs.confirmed = (trial) => {
    const answer = fails(trial);
    const status = typeof answer === 'string' ? answer : answer ? 'violated' : 'held';
    if (!runs.tried.includes(trial)) runs.count = runs.tried.push(trial);
    const verdicts = [{ check: property, id: property, kind, status }];
    return { result: { status, verdicts, operations: [], faults: [], engine: { events: 1 } } };
  };
  return runs;
}
