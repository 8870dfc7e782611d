/** The in-memory log: the entries that have not been compacted into a snapshot (paper §5.3, §7). */
import type { MachineInput } from '../replication/session-machine.ts';
import type { Place } from './raft-protocol.ts';

/**
 * A log entry, identified by (index, term). Two logs with the same pair are identical up to that entry (Log Matching,
 * paper §5.3).
 */
export interface LogEntry {
  /** The position in the log, starting at 1. */
  readonly index: number;
  /** The term of the leader that created the entry. */
  readonly term: number;
  /** The term of the previous entry, or 0 for the first. Recovery uses it to check that a record continues the log. */
  readonly before: number;
  readonly content: Content;
}

export type Content =
  /** `none` is the no-op that a new leader appends first (paper §8). */
  | MachineInput
  | {
      readonly kind: 'configuration';
      readonly voters: readonly string[];
      readonly outgoing: readonly string[];
      readonly learners: readonly string[];
    };

export interface RaftLog {
  /** The last compacted entry, or index 0 and term 0 if nothing has been compacted. */
  base: Place;
  entries: LogEntry[];
}

export const lastIndex = ({ base, entries }: RaftLog): number => base.index + entries.length;

export const lastTerm = (log: RaftLog): number => log.entries.at(-1)?.term ?? log.base.term;

export const lastPlace = (log: RaftLog): Place => ({ index: lastIndex(log), term: lastTerm(log) });

/** Returns the entry at `index`, or undefined if it is compacted or does not exist yet. */
export const entryAt = (log: RaftLog, index: number): LogEntry | undefined => log.entries[index - log.base.index - 1];

/** Returns the term of the entry at `index`, which may be the last compacted one, or undefined if it is unknown. */
export const termAt = (log: RaftLog, index: number): number | undefined =>
  index === log.base.index ? log.base.term : entryAt(log, index)?.term;

/** Returns whether a log that ends at `a` is at least as up to date as one that ends at `b` (paper §5.4.1). */
export const upToDate = (a: Place, b: Place): boolean => a.term > b.term || (a.term === b.term && a.index >= b.index);

/**
 * Returns the last entry at or before `index` whose term is at most `term`. The two logs cannot match between it and
 * `index`, so whole terms are skipped in one step (end of paper §5.3). The search stops at the compacted prefix, which
 * is committed and therefore in every leader's log.
 */
export function lastNotAbove(log: RaftLog, index: number, term: number): Place {
  let at = Math.min(index, lastIndex(log));
  while (at > log.base.index && (termAt(log, at) as number) > term) at--;
  return at <= log.base.index
    ? { index: log.base.index, term: log.base.term }
    : { index: at, term: termAt(log, at) as number };
}
