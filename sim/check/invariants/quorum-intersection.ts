/**
 * Checks quorum intersection: every read quorum overlaps every write quorum that completed before the read started.
 *
 * This is the purpose of R + W > N (Gifford, "Weighted voting for replicated data", SOSP 1979). `disjointQuorums`
 * decides from the sizes whether two quorums can be disjoint. `quorumIntersection` checks whether any two in a run
 * were.
 */
import { clientText } from '../../history/client-groups.ts';
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check, RunView } from '../core/check.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import type { Verdict } from '../core/verdict.ts';

/** The replicas that formed the quorum of one operation. */
export interface QuorumUsed {
  readonly kind: 'read' | 'write';
  readonly key: string;
  readonly members: readonly string[];
  /** The id of the operation in the history. */
  readonly operation: number;
}

/**
 * Returns a read quorum of size `r` and a disjoint write quorum of size `w` among nodes 1…`n`, or undefined if r + w >
 * n.
 * @throws ConfigError unless 1 ≤ r, w ≤ n.
 */
export function disjointQuorums(
  n: number,
  r: number,
  w: number,
): { readonly read: number[]; readonly write: number[] } | undefined {
  for (const [field, size] of [
    ['r', r],
    ['w', w],
  ] as const) {
    wholeNumber(size, field, { max: n });
  }
  if (r + w > n) return undefined;
  return { read: Array.from({ length: r }, (_, i) => i + 1), write: Array.from({ length: w }, (_, i) => r + i + 1) };
}

export interface QuorumIntersectionOptions {
  /** Returns the quorums used in the run. Those of unsuccessful operations are ignored. */
  readonly quorums: (view: RunView) => Iterable<QuorumUsed>;
  /**
   * The title of the check.
   * @defaultValue `'quorums intersect'`
   */
  readonly name?: string;
}

const QUORUM_INTERSECTION_OPTIONS: OptionFields<QuorumIntersectionOptions> = {
  quorums: 'a function from the view of a run to its quorums',
  name: true,
};

interface Use {
  readonly members: readonly string[];
  readonly operation: Operation;
}

/** Checks that the quorum of every read shares a replica with the quorum of every earlier write of the same key. */
export function quorumIntersection(options: QuorumIntersectionOptions): Check {
  checkOptions(options, QUORUM_INTERSECTION_OPTIONS, 'quorumIntersection');
  const { quorums, name = 'quorums intersect' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const reads: Use[] = [];
    const writes = new Map<string, Use[]>();
    for (const { kind, key, members, operation: id } of quorums(view)) {
      const operation = view.operations[id];
      if (operation === undefined || operation.outcome !== 'ok') continue;
      const use = { members, operation };
      if (kind === 'read') reads.push(use);
      else if (writes.has(key)) writes.get(key)?.push(use);
      else writes.set(key, [use]);
    }
    reads.sort((a, b) => a.operation.invoked - b.operation.invoked);
    const earliest = new Map([...writes].map(([key, uses]) => [key, distinctSets(uses)]));
    for (const read of reads) {
      const missed = (earliest.get(read.operation.key) ?? []).find(
        (write) => isBefore(write, read) && disjoint(write, read),
      );
      if (missed === undefined) continue;
      const sentence =
        `the read #${read.operation.id} of ${read.operation.key} by ${clientText(read.operation)} used the quorum {${read.members.join(', ')}}, ` +
        `which does not intersect {${missed.members.join(', ')}} of the earlier write #${missed.operation.id}`;
      const operations = [missed.operation.id, read.operation.id];
      return {
        ...base,
        status: 'violated',
        message: sentence,
        witness: { sentence, at: read.operation.completedAt, operations, mandatory: operations },
      };
    }
    if (reads.length === 0 || writes.size === 0)
      return notEvaluated({ name, kind: 'history' }, `no ${reads.length === 0 ? 'read' : 'write'} quorum was recorded`);
    return { ...base, status: 'held', message: `${reads.length} read quorums intersected every earlier write quorum` };
  };
  return {
    name,
    kind: 'history',
    promise: 'every read quorum intersects every write quorum that completed before it',
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** Keeps, for each distinct quorum, only the write that completed first, because it precedes the most reads. */
function distinctSets(writes: readonly Use[]): Use[] {
  const first = new Map<string, Use>();
  for (const write of writes) {
    const set = write.members.toSorted().join(' ');
    const known = first.get(set);
    if (known === undefined || write.operation.completed < known.operation.completed) first.set(set, write);
  }
  return [...first.values()];
}

const isBefore = (write: Use, read: Use): boolean => write.operation.completed < read.operation.invoked;
const disjoint = (a: Use, b: Use): boolean => !a.members.some((member) => b.members.includes(member));
