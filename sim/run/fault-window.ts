/** Decides how much fault-free time the checks of a scenario need after its last fault. */
import type { Extension } from '../base/run-seed.ts';
import { ms, s, type Micros } from '../base/time.ts';
import { isObjective } from '../check/core/applicability.ts';
import type { Check } from '../check/core/check.ts';

/** What a scenario requires after its faults. */
export interface Requirements {
  readonly checks: readonly Check[];
  readonly recovery: Micros | false;
  readonly hasClients: boolean;
  /** Whether it has programs, and so their default checks. */
  readonly hasPrograms: boolean;
  /** The scenario's duration. */
  readonly end: Micros;
}

/** A run is not extended for a check that would need more than this multiple of its duration. */
const LONGEST_EXTENSION = 3;

/**
 * Returns the fault-free time at the end of a run that is not extended: a quarter of the run or, if longer, the recovery
 * time plus an eighth. It is at most 60 % of the run.
 */
export function usualQuietTime(recovery: Micros | false, end: Micros): Micros {
  const required = recovery === false ? 0 : recovery + Math.ceil(end / 8);
  return Math.min(Math.floor(end * 0.6), Math.max(Math.ceil(end / 4), required));
}

/** Returns whether every check is evaluated in each state, and so needs no time for recovery. */
export const hasOnlyInvariants = ({ checks, hasPrograms }: Requirements): boolean =>
  !hasPrograms && checks.every(({ kind, isInvariant }) => kind === 'sometimes' || isInvariant === true);

/** Returns the longest time that a check is known to need after the last fault, with a margin for measuring. */
function statedRecoveryTime({ checks, recovery, hasClients, end }: Requirements): Micros {
  const margin = Math.ceil(end / 8);
  const own = checks.flatMap(({ recoveryTime }) => (recoveryTime === undefined ? [] : recoveryTime + margin));
  const byDefault = recovery === false || !hasClients ? 0 : recovery + Math.max(s(1), margin);
  return Math.max(byDefault <= end ? byDefault : 0, ...own.filter((time) => time <= LONGEST_EXTENSION * end));
}

/** Returns whether the usual quiet time is too short for a recovery check that the scenario declares. */
export const lacksRecoveryTime = (requirements: Requirements): boolean =>
  statedRecoveryTime({
    ...requirements,
    checks: requirements.checks.filter(({ kind }) => kind === 'slo'),
    recovery: false,
  }) > usualQuietTime(requirements.recovery, requirements.end);

/** Returns whether the scenario declares SLOs or a recovery check, and nothing else that a search evaluates. */
export const hasOnlySlos = ({ checks, hasPrograms }: Requirements): boolean =>
  !hasPrograms &&
  checks.some(({ kind }) => kind === 'slo') &&
  checks.every(({ kind }) => kind === 'slo' || kind === 'sometimes');

/** Returns the extension with which faults can last until the end of the workload. */
export function extensionFor(requirements: Requirements): Extension {
  const { checks, recovery, end } = requirements;
  // Even an invariant needs some time to show the consequences of the last fault.
  const least = hasOnlyInvariants(requirements) ? Math.ceil(end / 8) : usualQuietTime(recovery, end);
  return {
    by: Math.ceil(Math.max(least, statedRecoveryTime(requirements)) / ms(1)) * ms(1),
    // These checks measure requests up to the end of the run.
    hasLoad: checks.some(({ kind }) => kind === 'slo'),
  };
}

/** Returns whether a check compares goodput after the faults with goodput before them. */
export const measuresRecovery = ({ checks, recovery, hasClients, hasPrograms }: Requirements): boolean =>
  hasPrograms || (recovery !== false && hasClients) || checks.some(({ kind }) => kind === 'slo');

/** Returns whether a storm would have a check to evaluate. */
export const hasStormChecks = ({ checks, recovery, hasPrograms }: Requirements): boolean =>
  hasPrograms ||
  recovery !== false ||
  !checks.some(isObjective) ||
  checks.some((check) => check.kind !== 'sometimes' && !isObjective(check));
