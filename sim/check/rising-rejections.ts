/**
 * An expected rejection is a valid response, so it counts as goodput. But a system that rejects everything after a fault
 * does no work. So recovery is evaluated a second time, with these rejections as failures.
 */
import type { Operation } from '../history/operation.ts';
import type { CheckRun, RunView } from './core/check.ts';
import type { Verdict } from './core/verdict.ts';

const REMARK = 'expected rejections have risen, and do not count as goodput';

/** `all` counts rejections as goodput. Its verdict stands, unless it held and the fault has made the accepted requests fall. */
export function withoutRisingRejections(
  all: CheckRun,
  view: RunView,
  rejectedOutput: string,
  begin: (view: RunView) => CheckRun,
): CheckRun {
  const asFailure = (one: Operation): Operation =>
    one.outcome === 'ok' && one.output === rejectedOutput ? { ...one, outcome: 'fail', error: rejectedOutput } : one;
  const follow: RunView['follow'] = view.follow && ((read) => view.follow!((one) => read(asFailure(one))));
  const accepted = begin(
    Object.create(view, {
      follow: { value: follow },
      operations: { get: () => view.operations.map(asFailure) },
    }) as RunView,
  );
  let own: Verdict;
  const combined = (other: Verdict): Verdict =>
    other.status === 'violated' ? { ...other, message: `${other.message}; ${REMARK}` } : own;
  return {
    handled(node) {
      all.handled?.(node);
      accepted.handled?.(node);
    },
    finish() {
      own = all.finish();
      return own.status === 'held' ? combined(accepted.finish()) : own;
    },
    withoutFaults(faultless) {
      if (own.status !== 'held') return all.withoutFaults?.(faultless);
      const { world, nodes, operations } = faultless;
      const excused = accepted.withoutFaults?.({ world, nodes, operations: operations.map(asFailure) });
      return excused && combined(excused);
    },
  };
}
