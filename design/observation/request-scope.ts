/** Selects the operations that concern one component, so that keys and messages of different components are not confused. */
import { requestIdOf } from '../../sim/history/request-ids.ts';
import {
  clientNodeOf,
  withOperations,
  type Check,
  type NodeRef,
  type Operation,
  type Verdict,
} from '../../sim/index.ts';

/** The clients whose requests concern a component. */
export interface RequestScope {
  /** Every successful write of these nodes reaches the component. */
  readonly writers?: readonly NodeRef[];
  /** A successful write of these nodes may or may not reach it: for example, through an optional call. */
  readonly possibleWriters?: readonly NodeRef[];
  /** The reads of these nodes return the component's values. */
  readonly readers?: readonly NodeRef[];
  /** The workers that write to the component. When one of them completes a job, the write that caused the job has been acknowledged. */
  readonly workers?: readonly NodeRef[];
  /** The writes of these nodes arrive as events, and are stored under their request id instead of their key. */
  readonly keyedById?: readonly NodeRef[];
}

const idsOf = (nodes: readonly NodeRef[] = []): ReadonlySet<string> => new Set(nodes.map(({ id }) => id));

/** Returns the operation with an unknown outcome: it may take effect at any later time, or never. */
const indefinite = (op: Operation): Operation => ({ ...op, outcome: 'info', completed: Number.MAX_SAFE_INTEGER });

/** Returns, by request id, the first job that `workers` completed for it. */
function completedJobs(operations: readonly Operation[], workers: ReadonlySet<string>): ReadonlyMap<string, Operation> {
  const jobs = new Map<string, Operation>();
  if (workers.size === 0) return jobs;
  for (const op of operations) {
    if (op.outcome !== 'ok' || !workers.has(clientNodeOf(op))) continue;
    const id = requestIdOf(String(op.input));
    if (!jobs.has(id)) jobs.set(id, op);
  }
  return jobs;
}

/**
 * Returns the reads and writes in `scope`, with every write named `write`. A possible write counts as successful only if `hasArrived`
 * confirms it. A failed write is indefinite, because a request that calls several components can fail after some of them have applied it.
 */
function scopedOperations(
  operations: readonly Operation[],
  scope: RequestScope,
  hasArrived: (id: string) => boolean = () => false,
): readonly Operation[] {
  const [writers, possibleWriters, readers] = [scope.writers, scope.possibleWriters, scope.readers].map(idsOf);
  const keyedById = idsOf(scope.keyedById);
  const jobs = completedJobs(operations, idsOf(scope.workers));
  return operations.flatMap((op): Operation | [] => {
    const node = clientNodeOf(op);
    if (op.f === 'read') {
      if (readers?.has(node) !== true) return [];
      return typeof op.output === 'string' ? { ...op, output: requestIdOf(op.output) } : op;
    }
    const isCertain = writers?.has(node) === true;
    if (!isCertain && possibleWriters?.has(node) !== true) return [];
    const write = keyedById.has(node) ? { ...op, f: 'write', key: String(op.input) } : { ...op, f: 'write' };
    const job = isCertain ? undefined : jobs.get(String(op.input));
    if (job !== undefined) return { ...write, outcome: 'ok', completed: job.completed, completedAt: job.completedAt };
    if (op.outcome === 'ok' && (isCertain || hasArrived(String(op.input)))) return write;
    return op.outcome === 'pending' ? write : indefinite(write);
  });
}

/** If a check is undecided because its scope is empty, explains what the design lacks. */
function explainEmptyScope(verdict: Verdict, { writers, possibleWriters, readers }: RequestScope): Verdict {
  if (verdict.unjudged !== true || (readers ?? writers ?? possibleWriters) !== undefined) return verdict;
  const why = 'no client sends these requests to the component; clients only read unless `reads` is below 100%';
  return { ...verdict, message: `not evaluated: ${why}` };
}

/** Returns a check that sees only the reads and writes in `scope`. */
export const withinScope = (scope: RequestScope, check: Check): Check => ({
  ...check,
  begin(view) {
    const run = check.begin(withOperations(view, (all) => scopedOperations(all, scope)));
    return { ...run, finish: () => explainEmptyScope(run.finish(), scope) };
  },
});
