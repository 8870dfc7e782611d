/**
 * Recovers updates that a former primary acknowledged but its successor lacks. When the former primary returns, the
 * tail of its log conflicts with the successor's log and is truncated by default. With `lostTail: 'fetch'`, the
 * successor adopts those updates before the truncation, so they reappear after a delay.
 */
import { CallError, copyOf, type Flow } from '../../sim/index.ts';
import { peerNamed, type Append, type ReplicaSettings } from './replica-protocol.ts';
import type { LogEntry, ReplicaContext, ReplicaState } from './replica-state.ts';
import { termAt } from './replicated-log.ts';

/**
 * Returns the entries that this append would truncate. The result is empty if `lostTail` is not `'fetch'` or the
 * successor has already adopted them.
 */
export function conflictingTail(
  { log, returned }: ReplicaState,
  { previous, entries }: Append,
  settings: ReplicaSettings,
): readonly LogEntry[] {
  if (!settings.fetchesTail || previous.index > log.length || termAt(log, previous.index) !== previous.term) return [];
  const first = entries.find(({ index, term }) => index <= log.length && termAt(log, index) !== term);
  const tail = first === undefined ? [] : log.slice(first.index - 1);
  const last = tail.at(-1);
  return last === undefined || (returned?.index === last.index && returned.term === last.term) ? [] : tail;
}

/** Sends the conflicting tail to the new primary. The primary's next append can then truncate it. */
export function* sendTail(
  tail: readonly LogEntry[],
  { primary }: Append,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): Flow {
  const commands = tail.flatMap(({ command }) => (command === undefined ? [] : [copyOf(command)]));
  const { index, term } = tail.at(-1) as LogEntry;
  const since = (tail[0] as LogEntry).index;
  try {
    const request = { since, commands };
    yield* ctx.call(peerNamed(settings, primary), 'takeBack', request, { timeout: settings.maxWait });
    ctx.update((state) => void (state.returned = { index, term }));
    ctx.count('returned', commands.length);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
}
