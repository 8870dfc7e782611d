/**
 * Determines which version of a key each operation wrote or read, and which of two versions is known to be older.
 *
 * If the store has version numbers, they are compared. Otherwise only two facts are known: the initial value is older
 * than every write, and a session's earlier write is older than its later one. A write with an unknown outcome may take
 * effect late, so it is never known to be older.
 */
import type { OptionFields } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import { INITIAL_WRITER, readsFromOf } from './reads-from.ts';
import { NONE, SESSION_OPTIONS, sessionsOf } from './session-steps.ts';
import type { SessionOptions, SessionStep } from './session-steps.ts';

export interface VersionOptions extends SessionOptions {
  /**
   * Returns the store's version number for the value that an operation wrote or read. Numbers must increase with each
   * write of a key. Return undefined to ignore the operation.
   * @defaultValue Versions are inferred from the values, which must be unique.
   */
  readonly version?: (operation: Operation) => number | undefined;
}

export const VERSION_OPTIONS: OptionFields<VersionOptions> = { ...SESSION_OPTIONS, version: true };

/** The options of read your writes and monotonic reads. */
export interface SessionReadOptions extends VersionOptions {
  /**
   * Whether the store orders writes in real time, as a single primary does and as YAML designs assume.
   * @defaultValue `false`: only each session's write order and the reader's own reads order values.
   */
  readonly realTime?: boolean;
}

export const SESSION_READ_OPTIONS: OptionFields<SessionReadOptions> = { ...VERSION_OPTIONS, realTime: 'true or false' };

/** A version of a key. */
export interface Version {
  /**
   * Identifies a sequence of comparable versions. Versions in one line are ordered by rank, and different lines are
   * incomparable. INITIAL_LINE is older than all others.
   */
  readonly line: number;
  readonly rank: number;
  /** False if the write has an unknown outcome. Such a version is never known to be older than another. */
  readonly settled: boolean;
}

export const INITIAL_LINE = -1;

/** An operation together with the versions that it read and wrote. */
export interface VersionedStep {
  readonly op: Operation;
  readonly client: number;
  /** The position among the client's operations, in invocation order. */
  readonly rank: number;
  readonly key: number;
  /** Whether the operation is known to have happened. If not, it precedes no other step. */
  readonly definite: boolean;
  readonly saw?: Version;
  readonly made?: Version;
  /** The step that wrote the value that this step read, if known. */
  readonly source?: VersionedStep;
}

export type VersionedHistory =
  | { readonly kind: 'known'; readonly steps: readonly VersionedStep[]; readonly clients: number }
  | { readonly kind: 'unexplained'; readonly read: Operation; readonly failed: Operation | undefined }
  | { readonly kind: 'ambiguous'; readonly reason: string };

/** Whether `a` is known to be older than `b`. Both are written versions of one key, not the initial one. */
export const isOlder = (a: Version, b: Version): boolean => a.line === b.line && a.settled && a.rank < b.rank;

export function versionedHistory(operations: readonly Operation[], options: VersionOptions): VersionedHistory {
  const sessions = sessionsOf(operations, options);
  if (sessions.problem !== undefined) return { kind: 'ambiguous', reason: sessions.problem };
  const ranks = ranksOf(sessions.steps, sessions.clients);
  const { version } = options;
  if (version !== undefined)
    return { kind: 'known', steps: numbered(sessions.steps, ranks, version), clients: sessions.clients };
  const resolved = readsFromOf(sessions);
  if (resolved.kind === 'ambiguous') return resolved;
  if (resolved.kind === 'unexplained')
    return { kind: 'unexplained', read: resolved.found.read.op, failed: resolved.found.failed };
  const { writer, happened } = resolved.readsFrom;
  const versionBy = (index: number): Version => {
    const step = sessions.steps[index] as SessionStep;
    return { line: step.client, rank: ranks[index] as number, settled: step.definite };
  };
  const drafts = sessions.steps.map((step): { -readonly [K in keyof VersionedStep]: VersionedStep[K] } => {
    const source = writer[step.index] as number;
    return {
      ...placeOf(step, ranks),
      ...(source === NONE
        ? {}
        : { saw: source === INITIAL_WRITER ? { line: INITIAL_LINE, rank: 0, settled: true } : versionBy(source) }),
      ...(step.to === NONE ? {} : { made: versionBy(step.index) }),
    };
  });
  drafts.forEach((draft, index) => {
    const source = drafts[writer[index] as number];
    if (source !== undefined) draft.source = source;
  });
  return { kind: 'known', steps: drafts.filter((_, index) => happened[index] === 1), clients: sessions.clients };
}

function ranksOf(steps: readonly SessionStep[], clients: number): number[] {
  const next = new Int32Array(clients);
  return steps.map(({ client }) => {
    const rank = next[client] as number;
    next[client] = rank + 1;
    return rank;
  });
}

const placeOf = (
  { op, client, key, definite, index }: SessionStep,
  ranks: readonly number[],
): Omit<VersionedStep, 'saw' | 'made' | 'source'> => ({
  op,
  client,
  rank: ranks[index] as number,
  key,
  definite,
});

/**
 * Assigns versions from the store's version numbers, which form one line per key. The number of a compare-and-set is
 * that of the version it wrote.
 */
function numbered(
  steps: readonly SessionStep[],
  ranks: readonly number[],
  version: (op: Operation) => number | undefined,
): VersionedStep[] {
  const writers = new Map<string, VersionedStep>();
  const known = steps.flatMap((step): VersionedStep[] => {
    const rank = version(step.op);
    if (rank === undefined) return [];
    const place = placeOf(step, ranks);
    const seen: Version = { line: 0, rank, settled: true };
    if (step.to === NONE) return [{ ...place, saw: seen }];
    const made = { ...place, made: seen };
    writers.set(`${step.key}/${rank}`, made);
    return [made];
  });
  return known.map((step) => {
    const source = step.saw === undefined ? undefined : writers.get(`${step.key}/${step.saw.rank}`);
    return source === undefined ? step : { ...step, source };
  });
}
