/** One schedule run twice, and where the two runs part. */
import { firstDivergence, type Divergence } from '../../sim/index.ts';
import type { Recording } from './search-task.ts';

export interface Repeated {
  /** Absent: the same run. */
  readonly divergence?: Divergence;
  /** That of the fresh worker's run; '' when it broke. */
  readonly digest: string;
  /** What of the host the scenario's programs have reached, with the places; absent when there is nothing. */
  readonly reached?: readonly string[];
}

export function compareRecordings(worn: Recording, anew: Recording): Repeated {
  const divergence = compare(worn, anew);
  const digest = 'result' in anew ? anew.result.digest : '';
  const reached = 'reached' in anew && anew.reached.length > 0 ? { reached: anew.reached } : {};
  return { ...(divergence === undefined ? {} : { divergence }), digest, ...reached };
}

function compare(worn: Recording, anew: Recording): Divergence | undefined {
  if ('result' in worn && 'result' in anew) return firstDivergence(worn.result, anew.result);
  const [first, second] = [errorOf(worn), errorOf(anew)];
  return first === second ? undefined : { kind: 'outcome', part: 'error', first, second };
}

const errorOf = (recording: Recording): string => ('error' in recording ? recording.error : 'none');
