/** The signs that runs of custom actors have passed vacuously, that is, without testing anything. */
import { Attachment } from '../base/attachment.ts';
import type { ConstantCheck, Vacuity } from '../base/diagnostics/vacuity.ts';
import { constantCheckFinder } from '../check/core/constant-inputs.ts';
import type { World } from '../world/world.ts';
import type { Micros } from '../base/time.ts';
import type { RunResult } from './result.ts';

/** Returns the part that concerns calls. */
export function callVacuity({ nodes }: World, firstFaultAt: Micros = Infinity): Vacuity | undefined {
  const errors = nodes.flatMap(({ firstFailedCall: call }) =>
    call !== undefined && call.at < firstFaultAt ? call.error : [],
  );
  return vacuity(
    [],
    nodes.some((node) => node.hasSuccessfulCall),
    errors,
  );
}

/** The key is a result's list of verdicts, which its copies share. */
const finders = new Attachment<RunResult['verdicts'], () => Vacuity | undefined>();

/** Prepares `vacuityOf` for a finished run. */
export function keepVacuity({ faults, verdicts }: RunResult, world: World): void {
  if (!world.nodes.some(({ guard }) => guard !== undefined)) return;
  if (verdicts.some(({ kind, status }) => kind !== 'sometimes' && status === 'violated')) return;
  const calls = callVacuity(world, faults[0]?.at);
  const findChecks = constantCheckFinder(world);
  let checks: readonly ConstantCheck[] | undefined;
  finders.set(verdicts, () => vacuity((checks ??= findChecks()), calls === undefined, [calls?.callError]));
}

/** Returns undefined if the run rules out every warning. It calls predicates again, which `run` alone therefore never does. */
export const vacuityOf = ({ verdicts }: RunResult): Vacuity | undefined => finders.get(verdicts)?.();

function vacuity(
  checks: readonly ConstantCheck[],
  hasSuccessfulCall: boolean,
  errors: readonly (string | undefined)[],
): Vacuity | undefined {
  if (hasSuccessfulCall && checks.length === 0) return undefined;
  const callError = hasSuccessfulCall ? undefined : errors.toSorted()[0];
  return { constantChecks: checks, hasSuccessfulCall, ...(callError !== undefined && { callError }) };
}

/** Keeps what is true of both groups of runs. The operation is associative and commutative. */
export function mergeVacuity(a: Vacuity | undefined, b: Vacuity | undefined): Vacuity | undefined {
  if (a === undefined || b === undefined) return undefined;
  const common = a.constantChecks.filter(({ check, inputs }) =>
    b.constantChecks.some((other) => other.check === check && other.inputs === inputs),
  );
  return vacuity(common, a.hasSuccessfulCall || b.hasSuccessfulCall, [a.callError, b.callError]);
}
