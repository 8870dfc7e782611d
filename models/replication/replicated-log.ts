/**
 * Operations on the replicated log: appending, matching, truncating and applying. The rules are Raft's (Ongaro and
 * Ousterhout, 2014, §5.3).
 */
import { byName } from '../../sim/index.ts';
import { change } from './apply-change.ts';
import type { Command } from './command.ts';
import { doOnce } from './idempotency-keys.ts';
import { LOG_FILE, type LogEntry, type ReplicaContext, type ReplicaState, type Store } from './replica-state.ts';
import { narrateEntries } from './replica-wording.ts';

/** Returns the term of the entry at `index`, or 0 for index 0. `index` must not exceed the log's length. */
export const termAt = (log: readonly LogEntry[], index: number): number =>
  index === 0 ? 0 : (log[index - 1] as LogEntry).term;

/** Returns whether a log that ends at `last` is at least as up to date as `log` (Raft §5.4.1). */
export function atLeastAsRecent(
  last: { readonly index: number; readonly term: number },
  log: readonly LogEntry[],
): boolean {
  const own = termAt(log, log.length);
  return last.term > own || (last.term === own && last.index >= log.length);
}

/**
 * Appends an entry on the primary and returns its index.
 * @throws CallError if the disk is full.
 */
export function appendCommand(
  state: ReplicaState,
  command: Command | undefined,
  ctx: ReplicaContext,
  rows?: LogEntry['rows'],
): number {
  const index = state.log.length + 1;
  const entry = { index, term: state.term, before: termAt(state.log, index - 1), command };
  appendEntry(state, rows === undefined ? entry : { ...entry, rows }, ctx);
  return index;
}

function appendEntry(state: ReplicaState, entry: LogEntry, ctx: ReplicaContext): void {
  ctx.disk.append(LOG_FILE, entry);
  state.log.push(entry);
}

/**
 * Appends the entries that a primary sent after `previous`, truncating any conflicting entries. Returns the index up to
 * which the log now matches the primary's, or undefined if the log does not contain `previous`.
 */
export function takeOver(
  state: ReplicaState,
  previous: { readonly index: number; readonly term: number },
  entries: readonly LogEntry[],
  ctx: ReplicaContext,
): number | undefined {
  if (previous.index > state.log.length || termAt(state.log, previous.index) !== previous.term) return undefined;
  for (const entry of entries) {
    if (entry.index <= state.log.length) {
      // A late or duplicate append must not truncate newer entries.
      if (termAt(state.log, entry.index) === entry.term) continue;
      cut(state, entry.index - 1, ctx);
    }
    appendEntry(state, entry, ctx);
    if (ctx.narrator) narrateEntries([entry], (write) => `receives ${write} from ${ctx.sender.id}`, ctx);
  }
  return previous.index + entries.length;
}

/**
 * Returns the index after which the primary should retry when its append at `index` was rejected: the end of this log,
 * or the entry before the conflicting term. The minimum is 0, which also applies if an append at 0 is rejected (by
 * another naive primary of the same term).
 */
export function retreat(log: readonly LogEntry[], index: number): number {
  if (index > log.length) return log.length;
  if (index === 0) return 0;
  const conflicting = termAt(log, index);
  let start = index;
  while (start > 1 && termAt(log, start - 1) === conflicting) start--;
  return start - 1;
}

/**
 * Truncates the log to `length` entries and rolls back any applied entries beyond that. Only designs without majority
 * commit need the rollback.
 */
function cut(state: ReplicaState, length: number, ctx: ReplicaContext): void {
  ctx.disk.truncate(LOG_FILE, length);
  ctx.announceDiscard();
  ctx.note(`truncates its log from ${state.log.length} to ${length} entries`);
  if (ctx.narrator)
    narrateEntries(state.log.slice(length), (write) => `discards ${write}, which the new primary does not have`, ctx);
  state.log.splice(length);
  state.synced.index = Math.min(state.synced.index, length);
  if (state.commit <= length) return;
  state.store = { values: byName(), sessions: byName() };
  state.commit = 0;
  commitTo(state, length);
}

/** Commits and applies the log up to `index`. */
export function commitTo(state: ReplicaState, index: number): void {
  const end = Math.min(index, state.log.length);
  for (let i = state.commit; i < end; i++) {
    const { command } = state.log[i] as LogEntry;
    if (command !== undefined) applyCommand(state.store, command);
  }
  if (end > state.commit) state.commit = end;
}

/** Applies one update, unless it is a retry or a duplicate of one that was already applied. */
export function applyCommand(store: Store, command: Command): void {
  const { operation, key, token } = command;
  if (token !== undefined) {
    // The idempotency key of a fenced update stays unused, so that the next lock holder can redo the job.
    if (token < (store.tokens?.get(key) ?? 0)) return;
    (store.tokens ??= new Map()).set(key, token);
  }
  if (operation !== undefined) {
    doOnce((store.operations ??= new Map()), operation, () => change(store, command));
    return;
  }
  const session = store.sessions[command.session];
  if (session !== undefined && session.seq >= command.seq) return;
  store.sessions[command.session] = { seq: command.seq, applied: change(store, command) };
}
