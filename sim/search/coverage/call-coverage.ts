/** The coverage of a systematic search: which calls it has failed in which ways. */
import { mergeBy } from './merge.ts';

/** In the order in which a search tries them. */
export const CALL_FAILURES = [
  'unanswered',
  'crash-before-response',
  'crash-after-response',
  'refused',
  'timed-out',
  'unreachable',
  'callee-crash',
  'applied-late',
] as const;

/**
 * A way in which a call fails:
 *
 * - `unanswered`: the callee handles the request, and its response is lost
 * - `crash-before-response`: the callee handles the request, and the caller crashes before the response arrives
 * - `crash-after-response`: the caller crashes right after the step in which it gets the response
 * - `refused`: the request fails at once, and is not handled
 * - `timed-out`: the request is lost or held back until the caller gives up on it, and a retry gets through
 * - `unreachable`: the request and its retries are lost or held back for as long as the limits allow
 * - `callee-crash`: the callee crashes right after it has sent the response, and loses unsynced data
 * - `applied-late`: the request times out, and the callee handles it after its retry and after later requests
 */
export type CallFailure = (typeof CALL_FAILURES)[number];

/** When results are merged, the later status in this list is kept. */
export const CALL_STATUSES = ['not run', 'skipped', 'no effect', 'undecided', 'held', 'violated'] as const;

/** The result of failing one call in one way. */
export interface CallResult {
  /** The call is covered in this way if the status is `held` or `violated`. */
  readonly status: (typeof CALL_STATUSES)[number];
  /** Why it was skipped, or a detail of the fault, such as its length. */
  readonly note?: string;
  /** If it was skipped: a stable code for the reason, such as `spared-node`. Files of 0.5.0 lack it. */
  readonly code?: string;
  /** If it was skipped: the node, role or faults that the limits exclude, or else the name of the call. */
  readonly subject?: string;
}

/** A distinct call, and the results of failing it. */
export interface CallCoverage {
  /** The program, service, component or role at each end. */
  readonly caller: string;
  readonly callee: string;
  readonly name: string;
  /** Schedule 0 lists every way. A shard without it has only those that it has run. */
  readonly failures: { readonly [F in CallFailure]?: CallResult };
}

export const callKey = ({ caller, callee, name }: Omit<CallCoverage, 'failures'>): string =>
  `${caller}\n${callee}\n${name}`;

const rankOf = (result: CallResult | undefined): number =>
  result === undefined ? -1 : CALL_STATUSES.indexOf(result.status);

/** Joins the entries of each call. The result is sorted, and does not depend on the order of the input. */
export const mergeCalls = (calls: readonly CallCoverage[]): readonly CallCoverage[] =>
  mergeBy(calls, callKey, (a, b) => ({ ...b, failures: joined(a.failures, b.failures) }));

const joined = (a: CallCoverage['failures'], b: CallCoverage['failures']): CallCoverage['failures'] =>
  Object.fromEntries(
    CALL_FAILURES.flatMap((way) => {
      const result = rankOf(a[way]) > rankOf(b[way]) ? a[way] : b[way];
      return result === undefined ? [] : [[way, result]];
    }),
  );
