/** Compares two runs of one schedule and finds where they diverge. */
import { firstDivergence, type Divergence } from '../../sim/index.ts';
import type { Recording } from './search-task.ts';

export interface Repeated {
  /** The first difference. It is absent if the runs are identical. */
  readonly divergence?: Divergence;
  /** The digest of the fresh worker's run, or '' if that run threw an error. */
  readonly digest: string;
  /** The host APIs that the scenario's programs accessed, with source locations. It is absent if there were none. */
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
