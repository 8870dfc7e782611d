/** The gaps of a vacuous pass, which runs, searches and matchers share. */
import { diagnostic, type Diagnostic } from './diagnostic.ts';

export interface ConstantCheck {
  readonly check: string;
  /** The fields and their values, such as `a.hasLock = false`. */
  readonly inputs: string;
}

export interface Vacuity {
  readonly constantChecks: readonly ConstantCheck[];
  /** Whether a call of a custom actor has succeeded. */
  readonly hasSuccessfulCall: boolean;
  /** The error of a call that failed before any fault. Absent if a call has succeeded. */
  readonly callError?: string;
}

export const NO_CHECKS: Diagnostic = diagnostic(
  'no-checks',
  '',
  'the scenario has no check, so only an exception can fail it. Add one to `checks`, or reach an assertion',
);

/** `runs` names the runs, such as `60 schedules`. `unreached` lists the `sometimes` checks that none of them has met. */
export function vacuityGaps(
  found: Vacuity | undefined,
  unreached: readonly string[],
  runs: string,
): readonly Diagnostic[] {
  const calls = `no call of a custom node got a response in ${runs}, even without faults: ${found?.callError}`;
  const advice = 'Check the field names, the updates of the state and the duration';
  return [
    ...(found?.callError === undefined ? [] : [diagnostic('no-successful-call', '', calls)]),
    ...(found?.constantChecks ?? []).map(({ check, inputs }) =>
      diagnostic('constant-check', check, `nothing that “${check}” reads changed in ${runs}: ${inputs}. ${advice}`),
    ),
    ...unreached.map((check) =>
      diagnostic('never-reached', check, `“${check}” was not reached in ${runs}, so that situation is untested`),
    ),
  ];
}
