/** The form of checks and of their verdicts, looked at wherever an author's come in: a check that answers nonsense must not count as held. */
import { atOnce } from '../../base/synchronous.ts';
import { ConfigError } from '../../base/errors.ts';
import { guarded } from '../../base/guarded.ts';
import { hint } from '../../base/nearest.ts';
import type { Check, CheckRun, RunView } from './check.ts';
import type { Verdict } from './verdict.ts';

const KINDS: readonly Verdict['kind'][] = ['always', 'sometimes', 'eventually', 'history', 'slo'];
const STATUSES: readonly Verdict['status'][] = ['held', 'violated', 'undecided'];

/** Throws ConfigError naming the field, unless it is a list of checks. */
export function checksFrom(value: unknown, field: string): readonly Check[] {
  if (!Array.isArray(value)) throw new ConfigError(field, value, 'a list of checks');
  for (const [i, check] of (value as readonly unknown[]).entries()) {
    const { name, begin } = (check ?? {}) as Partial<Check>;
    if (typeof begin !== 'function')
      throw new ConfigError(`${field}[${i}]`, check, 'a check, such as always(…) or linearizable(…)');
    if (typeof name !== 'string' || name === '')
      throw new ConfigError(`${field}[${i}].name`, name, 'the property’s name, a non-empty text');
  }
  return value as readonly Check[];
}

/** The check at work in a run. Throws ConfigError when it could give no verdict, SimulationError when it throws. */
export function beginning(check: Check, view: RunView): CheckRun {
  const where = `the check “${check.name}”: begin`;
  const run = guarded(where, () => check.begin(view));
  if (typeof (run as Partial<CheckRun> | undefined)?.finish === 'function') return run;
  throw new ConfigError(where, run, 'an object with a function finish, which gives the verdict');
}

/** Throws ConfigError naming the field, unless it is a verdict. */
export function verdictFrom(value: Verdict, name: string): Verdict {
  const where = `the check “${name}”: verdict`;
  const verdict = atOnce(value, where) as Partial<Verdict> | null | undefined;
  if (typeof verdict !== 'object' || verdict === null)
    throw new ConfigError(where, value, 'an object with check, kind, status and message');
  refuseOthers(verdict.status, STATUSES, `${where}.status`);
  refuseOthers(verdict.kind, KINDS, `${where}.kind`);
  const { witness } = verdict;
  for (const [field, text] of Object.entries({ check: verdict.check, message: verdict.message }))
    if (typeof text !== 'string') throw new ConfigError(`${where}.${field}`, text, 'a text');
  if (witness === undefined) return value;
  if (typeof witness?.sentence !== 'string')
    throw new ConfigError(`${where}.witness.sentence`, witness?.sentence, 'a text');
  if (!Number.isFinite(witness.at)) throw new ConfigError(`${where}.witness.at`, witness.at, 'an instant in µs');
  if (!Array.isArray(witness.operations))
    throw new ConfigError(`${where}.witness.operations`, witness.operations, 'a list of ids of operations');
  return value;
}

function refuseOthers(value: unknown, choices: readonly string[], field: string): void {
  if (typeof value === 'string' && choices.includes(value)) return;
  throw new ConfigError(field, value, `one of ${choices.join(', ')}${hint(value, choices)}`);
}
