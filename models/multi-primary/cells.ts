/**
 * The storage of a multi-primary node: applies local edits and remote state, logs them, and recovers them after a
 * crash.
 */
import { copyOf, type Context, type DiskView, byName } from '../../sim/index.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { advanced, includes, joined, type VersionVector } from '../versioning/version-vector.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { ConflictPolicy, SentEdit } from './conflict-policy.ts';
import type { Cell, MultiPrimarySettings } from './settings.ts';

export interface MultiPrimaryState {
  cells: Record<string, Cell>;
  /**
   * The replica name used for new edits. Each incarnation takes a new one, because it cannot know which of its earlier
   * edits reached other nodes.
   */
  identity: string;
  /**
   * Whether an fsync has failed. The node then accepts no edits until it restarts, but continues to replicate its
   * state.
   */
  broken: boolean;
  /** The sequence number of the last edit accepted from each session. */
  sessions: Record<string, number>;
  /** The number of edits accepted in this incarnation. */
  accepted: number;
  /** The number of this node's own changes that came back to it around the ring. */
  returned: number;
  /** The number of anti-entropy rounds started in this incarnation. */
  compared: number;
}

/** A log record with a key's new state, after a client's edit or a merge with another node's state. */
interface CellRecord {
  readonly key: string;
  readonly cell: Cell;
  readonly session?: string;
  readonly seq?: number;
}

export type MultiPrimaryContext = Context<MultiPrimaryState>;

const FILE = 'cells';
const NOTHING: VersionVector = Object.freeze({});

export const freshMultiPrimary = (identity: string): MultiPrimaryState => ({
  cells: byName(),
  sessions: byName(),
  identity,
  broken: false,
  accepted: 0,
  returned: 0,
  compared: 0,
});

/** Returns the version vector of the edits to a key that this node has received. */
export const deliveredOf = (state: MultiPrimaryState, key: string): VersionVector =>
  state.cells[key]?.delivered ?? NOTHING;

/**
 * Applies a client's edit. Returns false if it is a duplicate.
 * @throws CallError if the conflict policy does not support the change or the disk is full.
 */
export function accept(
  state: MultiPrimaryState,
  edit: SentEdit,
  { policyOf }: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): boolean {
  const { session, seq } = edit;
  if ((state.sessions[session] ?? 0) >= seq) return false;
  const { key } = edit.change;
  const policy = policyOf(key);
  const at = { replica: state.identity, wall: ctx.clock.wall };
  const cell: Cell = {
    state: policy.apply(state.cells[key]?.state ?? policy.empty(), edit, at),
    delivered: advanced(deliveredOf(state, key), state.identity),
  };
  ctx.disk.append(FILE, { key, cell, session, seq } satisfies CellRecord);
  state.cells[key] = cell;
  state.sessions[session] = seq;
  state.accepted++;
  return true;
}

/** Merges another node's cell for a key, unless it contains nothing new. */
export function absorb(
  state: MultiPrimaryState,
  key: string,
  cell: Cell,
  { policyOf }: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): void {
  const own = state.cells[key];
  if (own !== undefined && includes(own.delivered, cell.delivered)) return;
  // States are immutable, so the merged state may share structure with the message.
  const merged = own === undefined ? copyOf(cell) : mergedCell(policyOf(key), own, cell);
  unlessDiskFull(() => {
    ctx.disk.append(FILE, { key, cell: merged } satisfies CellRecord);
    state.cells[key] = merged;
  });
}

const mergedCell = (policy: ConflictPolicy, a: Cell, b: Cell): Cell => ({
  state: policy.merge(a.state, b.state),
  delivered: joined(a.delivered, b.delivered),
});

/** Recovers the state after a crash. Every record is a past state of its key, so all readable records are merged. */
export function recovered(
  identity: string,
  disk: DiskView,
  { policyOf }: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): MultiPrimaryState {
  const state = freshMultiPrimary(identity);
  const { cells, sessions } = state;
  for (const { key, cell, session, seq } of recoverLog<CellRecord>(FILE, disk, ctx)) {
    const known = cells[key];
    cells[key] =
      known === undefined || includes(cell.delivered, known.delivered) ? cell : mergedCell(policyOf(key), known, cell);
    if (session !== undefined && seq !== undefined) sessions[session] = Math.max(sessions[session] ?? 0, seq);
  }
  return state;
}
