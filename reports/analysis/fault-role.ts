/** What part a fault had in the failure, in a word or two. */
import { inForceAtFailure, type Headline } from './headline.ts';
import type { FaultOutcome } from '../../sim/run/result.ts';
import type { NecessityRow } from '../../sim/search/necessity.ts';

export interface FaultPart {
  readonly inForce: boolean;
  /** `in force`, `lost it`, `over`, `not yet`; empty when there was no failure, or nothing to say. */
  readonly text: string;
}

export function faultPart(fault: FaultOutcome, told: Headline): FaultPart {
  const { at, loss } = told;
  if (at === undefined) return { inForce: false, text: '' };
  if (inForceAtFailure(fault, told)) return { inForce: true, text: loss?.fault === fault.id ? 'lost it' : 'in force' };
  return { inForce: false, text: fault.at > at ? 'not yet' : fault.effects === 0 ? '' : 'over' };
}

/** From what became of the run without each fault. One without which the run was undecided may be needed or not. */
export function neededTitle(withoutEach: readonly NecessityRow['without'][]): string {
  const needed = withoutEach.filter((became) => became === 'passes' || became === 'other failure').length;
  const undecided = withoutEach.filter((became) => became === 'undecided').length;
  if (needed === 0 && undecided > 0)
    return `Faults: ${undecided} of ${withoutEach.length} may be needed for this failure`;
  const more = undecided === 0 ? '' : `, ${undecided} more may be`;
  return `Faults: ${needed} of ${withoutEach.length} ${needed === 1 ? 'is' : 'are'} needed for this failure${more}`;
}

/** Of a loss everything from the acknowledgement on may have had a part in it. */
export const partTitle = ({ acknowledged, loss }: Headline): string =>
  acknowledged === undefined ? 'at the failure' : `from acknowledgement to ${loss === undefined ? 'the end' : 'loss'}`;
