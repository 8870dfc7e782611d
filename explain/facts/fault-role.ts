/** Describes the role of a fault in a failure. */
import { isActiveAtFailure, type Headline } from './headline.ts';
import type { FaultOutcome } from '../../sim/run/result.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';

export interface FaultRole {
  readonly inForce: boolean;
  /**
   * One of `active`, `caused the loss`, `not needed`, `ended` or `not started`. Empty if the run did not fail or the fault had no
   * effect.
   */
  readonly text: string;
}

export function faultRole(fault: FaultOutcome, reported: Headline): FaultRole {
  const { at, loss } = reported;
  if (at === undefined) return { inForce: false, text: '' };
  if (fault.unneeded) return { inForce: false, text: 'not needed' };
  if (isActiveAtFailure(fault, reported))
    return { inForce: true, text: loss?.fault === fault.id ? 'caused the loss' : 'active' };
  return { inForce: false, text: fault.at > at ? 'not started' : fault.effects === 0 ? '' : 'ended' };
}

/** Describes the run without a fault, given its outcome, for the column "without it". */
export const withoutLabel = (without = 'not tested', isKnown?: boolean): string => {
  if (without !== 'other failure') return without;
  if (isKnown === undefined) return 'fails in a different way';
  return isKnown ? 'has only known findings' : 'fails in a different way, which is not a known finding';
};

/**
 * Returns the heading of the fault table, given the outcome of the run without each fault. If such a run was undecided,
 * the fault may or may not be needed.
 */
export function necessityTitle(
  withoutEach: readonly NecessityRow['without'][],
  withoutAll?: NecessityRow['without'],
): string {
  const needed = withoutEach.filter((became) => became === 'passes' || became === 'other failure').length;
  const undecided = withoutEach.filter((became) => became === 'undecided').length;
  if (needed === 0 && undecided > 0)
    return `Faults: ${undecided} of ${withoutEach.length} may be needed for this failure`;
  const count = withoutEach.length;
  if (count > 1 && withoutAll !== 'still fails' && withoutEach.every((became) => became === 'still fails')) {
    if (withoutAll === 'passes' && count === 2)
      return 'Faults: either one is enough for this failure, and the run passes without both';
    return `Faults: no single one is needed for this failure${withoutAll === 'passes' ? `, but the run passes without all ${count}` : ''}`;
  }
  const more = undecided === 0 ? '' : `, ${undecided} more may be`;
  return `Faults: ${needed} of ${withoutEach.length} ${needed === 1 ? 'is' : 'are'} needed for this failure${more}`;
}

/** Returns the heading of the role column. For data loss, any fault after the acknowledgement may have contributed. */
export const roleTitle = ({ acknowledged, loss }: Headline): string =>
  acknowledged === undefined ? 'at the failure' : `from acknowledgement to ${loss === undefined ? 'the end' : 'loss'}`;
