/**
 * The new primary's side of lost-tail.ts: it adopts the updates that a former primary had acknowledged.
 *
 * An adopted write counts as older than all writes since the failover, so a key that was overwritten keeps its newer
 * value. Additions, removals and increments take effect, and a compare-and-set is evaluated against the current value.
 * Reads between the failover and the adoption do not see these updates.
 */
import { reject, type Flow } from '../../sim/index.ts';
import type { Command } from './command.ts';
import { ownEntriesDurable } from './election.ts';
import { shipNew } from './log-shipping.ts';
import type { ReplicaSettings } from './replica-protocol.ts';
import type { ReplicaContext, ReplicaState } from './replica-state.ts';
import { appendCommand } from './replicated-log.ts';

/**
 * Adopts a former primary's updates and responds once they are on disk. `since` is the index at which the two logs
 * diverge.
 */
export function* adoptTail(
  { since, commands }: { readonly since: number; readonly commands: readonly Command[] },
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): Flow {
  const entry = ctx.update((state) => {
    if (state.role !== 'primary') throw reject('not-primary', `${ctx.self.id} is not primary`);
    const later = state.log.slice(since - 1).flatMap(({ command }) => command ?? []);
    const before = state.log.length;
    for (const command of commands) if (!later.some((one) => isSame(one, command))) adopt(state, command, later, ctx);
    if (state.log.length > before) shipNew(state, state.log.length, settings, ctx);
    return { term: state.term, index: state.log.length };
  });
  yield* ownEntriesDurable(entry.term, entry.index, settings, ctx);
}

/** Gives an adopted command its own session, because its original session may have moved past its sequence number. */
const renamed = (command: Command): Command =>
  command.operation === undefined ? { ...command, session: `${command.session}/${command.seq}`, seq: 1 } : command;

/** Returns whether a logged command is the lost one, because the client retried it or it was adopted before. */
const isSame = (one: Command, lost: Command): boolean =>
  lost.operation === undefined
    ? (one.session === lost.session && one.seq === lost.seq) || one.session === renamed(lost).session
    : one.operation === lost.operation;

function adopt(state: ReplicaState, command: Command, later: readonly Command[], ctx: ReplicaContext): void {
  appendCommand(state, renamed(command), ctx);
  const present = later.findLast(({ f, key }) => f === 'write' && key === command.key);
  // Reapply the newer write in the same step, so that no reader sees the older value.
  if (command.f === 'write' && present !== undefined) appendCommand(state, again(present, command), ctx);
}

/**
 * Repeats the newer write under an identifier derived from the adopted command. Under its own identifier it would be
 * deduplicated.
 */
function again({ operation: _own, ...present }: Command, { operation, session, seq }: Command): Command {
  return operation === undefined
    ? { ...present, session: `${session}/${seq}/over`, seq: 1 }
    : { ...present, operation: `${operation}/over` };
}
