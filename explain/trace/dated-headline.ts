/** A check of effects knows only the request that went wrong. The steps also know when its effects happened. */
import type { RunResult } from '../../sim/run/result.ts';
import { headline, type Headline } from '../facts/headline.ts';
import { stepsOf } from './steps.ts';

/** Returns the headline with the time of the violation's step, so that a report dates its failure in one way. */
export function datedHeadline(result: RunResult): Headline {
  const reported = headline(result);
  if (reported.at === undefined) return reported;
  const violation = stepsOf(result).find(({ kind }) => kind === 'violation');
  return { ...reported, at: violation?.at ?? reported.at };
}
