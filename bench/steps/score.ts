/** Compares the steps of a run with the events that its case requires. */
import { headline } from '../../explain/facts/headline.ts';
import type { RunResult } from '../../sim/index.ts';
import type { Step } from '../../sim/run/report-step.ts';
import { BUNDLED_CASES } from './bundled-cases.ts';
import { CLASSIC_CASES } from './classic-cases.ts';
import type { Event } from './events.ts';
import { PROTOCOL_CASES } from './protocol-cases.ts';
import { Recording, type Case, type Cases, type Symptom } from './recording.ts';

export const TUNING_CASES: Cases = { ...PROTOCOL_CASES, ...CLASSIC_CASES, ...BUNDLED_CASES };

export interface Requirement {
  readonly name: string;
  readonly accepted: readonly (Event | Symptom)[];
}

export interface Score {
  readonly required: number;
  /** The names of the requirements that no step meets. */
  readonly missing: readonly string[];
}

/**
 * Finds the required events in a run that has a trace.
 * @throws Error if a requirement matches no event, which is a defect of the case.
 */
export function requirementsOf(find: Case, result: RunResult): Requirement[] {
  return Object.entries(find(new Recording(result))).map(([name, candidates]) => {
    const accepted = candidates.filter((one) => one !== undefined);
    if (!accepted.some((one) => 'rows' in one)) throw new Error(`no event matches “${name}”`);
    return { name, accepted };
  });
}

/** The row of a violation, a symptom or the end can be a mere date, which does not show its event. */
function shows(step: Step, target: Event | Symptom, result: RunResult): boolean {
  if ('symptomOn' in target) return step.kind === 'note' && step.node === target.symptomOn;
  if (!target.rows.some(({ row }) => row === step.row)) return false;
  if (step.kind === 'violation') return step.operation !== undefined || step.row === headline(result).loss?.row;
  return step.kind === 'note' ? step.node === target.node : step.kind !== 'end';
}

export function scoreSteps(requirements: readonly Requirement[], result: RunResult): Score {
  const isMet = ({ accepted }: Requirement): boolean =>
    (result.steps ?? []).some((step) => accepted.some((target) => shows(step, target, result)));
  return { required: requirements.length, missing: requirements.filter((one) => !isMet(one)).map(({ name }) => name) };
}
