/** Compares two runs of one schedule and finds where they diverge. */
import { firstDivergence, type Divergence } from '../../../sim/index.ts';
import { addCounts, type RunCounts } from '../../../sim/search/trials/run-counter.ts';
import type { Recording } from './search-task.ts';

export interface Repeated {
  /** The first difference. It is absent if the runs are identical. */
  readonly divergence?: Divergence;
  /** The digest of the fresh worker's run, or '' if that run threw an error. */
  readonly digest: string;
  /** The simulations, including a pilot run. */
  readonly runs: RunCounts;
  /** The host APIs that the scenario's programs accessed, with source locations. It is absent if there were none. */
  readonly reached?: readonly string[];
}

export function compareRecordings(reused: Recording, fresh: Recording): Repeated {
  const divergence = compare(reused, fresh);
  const digest = 'result' in fresh ? fresh.result.digest : '';
  const reached = 'reached' in fresh && fresh.reached.length > 0 ? { reached: fresh.reached } : {};
  return {
    ...(divergence === undefined ? {} : { divergence }),
    digest,
    runs: addCounts([reused.runs ?? {}, fresh.runs ?? {}]),
    ...reached,
  };
}

function compare(reused: Recording, fresh: Recording): Divergence | undefined {
  if ('result' in reused && 'result' in fresh) return firstDivergence(reused.result, fresh.result);
  const first = errorOf(reused);
  const second = errorOf(fresh);
  return first === second ? undefined : { kind: 'outcome', part: 'error', first, second };
}

const errorOf = (recording: Recording): string => ('error' in recording ? recording.error : 'none');
