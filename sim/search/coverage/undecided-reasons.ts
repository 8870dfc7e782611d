/** Counts the reasons why the runs of a search had no verdict. */
import { NOT_EVALUATED } from '../../base/diagnostics/undecided.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { mergeBy } from './merge.ts';

export interface UndecidedReason {
  /** The `reason` and the check of one such verdict. A search file from before 0.6.0 has neither. */
  readonly code?: string;
  readonly subject?: string;
  /** The message of one such run. Messages that differ only in their numbers count as one reason. */
  readonly text: string;
  readonly runs: number;
  /** Set if the reason is a gap in the simulation. */
  readonly isGap?: true;
}

const MAX_REASONS = 32;
const MAX_LENGTH = 1_000;

const keyOf = ({ text, isGap }: UndecidedReason): string =>
  `${isGap ? 0 : 1}${text.replace(/\d[\d.]*(us|ms|s)?/g, '#')}`;

const rankOf = ({ text, code, subject }: UndecidedReason): string => [text, code, subject].join('\n');

/** Returns the reasons of one run. A gap explains all of its undecided verdicts. */
export function reasonsOf(undecided: readonly Verdict[]): readonly UndecidedReason[] {
  const gaps = undecided.filter(({ gap }) => gap !== undefined);
  const reasons = (gaps.length > 0 ? gaps : undecided).map(({ check, reason = 'inconclusive', message, gap }) => ({
    code: reason,
    subject: check,
    text: (gap ?? message.replace(NOT_EVALUATED, '')).slice(0, MAX_LENGTH),
    runs: 1,
    ...(gap === undefined ? {} : { isGap: true as const }),
  }));
  return mergeReasons(reasons).map((reason) => ({ ...reason, runs: 1 }));
}

/** Adds up equal reasons. It keeps those that sort first, so the result does not depend on the merge order. */
export function mergeReasons(reasons: readonly UndecidedReason[]): readonly UndecidedReason[] {
  const merge = (a: UndecidedReason, b: UndecidedReason): UndecidedReason => ({
    ...(rankOf(a) < rankOf(b) ? a : b),
    runs: a.runs + b.runs,
  });
  return mergeBy(reasons, keyOf, merge).slice(0, MAX_REASONS);
}
