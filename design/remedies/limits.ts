/** The limits that the confirmation of a change has found, and what they mean for its text and its rank. */
import { durationText, type Micros } from '../../sim/index.ts';
import type { Remedy } from '../../sim/internal.ts';
import type { Candidate } from './candidates.ts';
import type { TrialMetrics } from './trial-metrics.ts';
import { STANDING } from './standing.ts';
import type { LongRun } from './variations.ts';

export interface Limits {
  readonly holdsIfMilder: boolean;
  /** The factor for the length and the slowness of the faults at which the checks failed. */
  readonly breakingFactor: number | undefined;
  /** The length of the longest temporary fault, or 0. */
  readonly faultUs: Micros;
  /** Whether the unchanged design failed on another seed. */
  readonly isReproduced: boolean;
  readonly long: LongRun;
}

export const isLargerNumber = ({ kind, move }: Candidate): boolean => kind === 'tuned' && move === 'loosen';

/** A mechanism against hangs or overload is useful within its limits. A change that only wins a race is not. */
export const isSafeguard = ({ standing, decided }: Candidate, { verdicts }: TrialMetrics): boolean =>
  standing <= STANDING.mitigation &&
  decided.decision.answers !== undefined &&
  verdicts.every(({ kind, status }) => status === 'held' || kind === 'slo');

export function caveatsOf(candidate: Candidate, limits: Limits): Pick<Remedy, 'caveats' | 'outlastsUs'> {
  const { holdsIfMilder, breakingFactor, faultUs, isReproduced, long } = limits;
  const outlasts = breakingFactor !== undefined && isLargerNumber(candidate) && faultUs > 0;
  const caveats = [
    outlasts && `The number only outlasts or absorbs this fault, which lasts ${durationText(faultUs)}.`,
    breakingFactor !== undefined && `The checks fail if the faults are ${breakingFactor} times as long or as slow.`,
    !holdsIfMilder && 'The checks fail if the faults are a third as long or as slow.',
    !isReproduced && 'The unchanged design failed on no other seed, so this may be chance.',
    long.slowerTimer !== undefined &&
      `The longest run, of ${durationText(long.durationUs)}, did not outlast \`${long.slowerTimer}\`.`,
  ];
  return { caveats: caveats.filter((text) => text !== false), ...(outlasts && { outlastsUs: faultUs }) };
}

/** Returns the standing of a change that fails under milder or harsher faults. Only a safeguard stays ahead of `slack`. */
export function fragileStanding(candidate: Candidate, { holdsIfMilder }: Limits, before: TrialMetrics): number {
  if (isLargerNumber(candidate)) return STANDING.outlasting;
  if (!isSafeguard(candidate, before)) return Math.max(candidate.standing, STANDING.slack);
  const behindMitigations = (STANDING.mitigation + STANDING.slack) / 2;
  return holdsIfMilder ? Math.min(candidate.standing + 0.75, behindMitigations) : behindMitigations;
}
