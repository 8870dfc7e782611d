/** Validates user-supplied checks and their verdicts, so that a malformed verdict never counts as held. */
import { requireSynchronous } from '../../base/synchronous.ts';
import { ConfigError } from '../../base/errors.ts';
import { checkError, isConfigOrInternalError } from '../../base/guarded.ts';
import { hint } from '../../base/nearest.ts';
import type { Check, CheckRun, RunView } from './check.ts';
import type { Verdict } from './verdict.ts';

const KINDS: readonly Verdict['kind'][] = ['always', 'sometimes', 'eventually', 'history', 'slo'];
const STATUSES: readonly Verdict['status'][] = ['held', 'violated', 'undecided'];

/**
 * Returns the value as a list of checks.
 * @throws ConfigError that names the field if it is not one.
 */
export function validateChecks(value: unknown, field: string): readonly Check[] {
  if (!Array.isArray(value)) throw new ConfigError(field, value, 'a list of checks');
  for (const [i, check] of (value as readonly unknown[]).entries()) {
    const { name, begin } = (check ?? {}) as Partial<Check>;
    if (typeof begin !== 'function')
      throw new ConfigError(`${field}[${i}]`, check, 'a check, such as always(…) or linearizable(…)');
    if (typeof name !== 'string' || name === '')
      throw new ConfigError(`${field}[${i}].name`, name, 'the name of the check, a non-empty string');
  }
  return value as readonly Check[];
}

/**
 * Starts a check for one run, and passes the names of the nodes that it watches to `watch`.
 * @throws ConfigError if the check returns no `finish` function.
 * @throws SimulationError if the check throws.
 */
export function beginCheck(
  check: Check,
  view: RunView,
  watch?: (ids: readonly string[], run: CheckRun) => void,
): CheckRun {
  const where = `the check “${check.name}”: begin`;
  let run: CheckRun;
  try {
    run = requireSynchronous(check.begin(view), where);
    if (run?.handled !== undefined) watch?.(check.watches?.(view) ?? [], run);
  } catch (error) {
    throw isConfigOrInternalError(error) ? error : checkError(error, check.name, ': begin');
  }
  if (typeof (run as Partial<CheckRun> | undefined)?.finish === 'function') return run;
  throw new ConfigError(where, run, 'an object with a finish function that returns the verdict');
}

/**
 * Returns the value if it is a well-formed verdict.
 * @throws ConfigError that names the invalid field otherwise.
 */
export function validateVerdict(value: Verdict, name: string): Verdict {
  const where = `the check “${name}”: verdict`;
  const verdict = requireSynchronous(value, where) as Partial<Verdict> | null | undefined;
  if (typeof verdict !== 'object' || verdict === null)
    throw new ConfigError(where, value, 'an object with check, kind, status and message');
  rejectOthers(verdict.status, STATUSES, `${where}.status`);
  rejectOthers(verdict.kind, KINDS, `${where}.kind`);
  const { witness } = verdict;
  for (const [field, text] of Object.entries({ check: verdict.check, message: verdict.message }))
    if (typeof text !== 'string') throw new ConfigError(`${where}.${field}`, text, 'a string');
  if (witness === undefined) return value;
  if (typeof witness?.sentence !== 'string')
    throw new ConfigError(`${where}.witness.sentence`, witness?.sentence, 'a string');
  if (!Number.isFinite(witness.at)) throw new ConfigError(`${where}.witness.at`, witness.at, 'a time in µs');
  if (!Array.isArray(witness.operations))
    throw new ConfigError(`${where}.witness.operations`, witness.operations, 'a list of operation ids');
  return value;
}

function rejectOthers(value: unknown, choices: readonly string[], field: string): void {
  if (typeof value === 'string' && choices.includes(value)) return;
  throw new ConfigError(field, value, `one of ${choices.join(', ')}${hint(value, choices)}`);
}
