/** The client requests that the leader handles: opening sessions, updates and reads. */
import { copyOf, reject, type Flow } from '../../sim/index.ts';
import type { Command, ReadReply, ReadRequest, UpdateReply } from '../replication/command.ts';
import { resultOf, isApplied, sessionName, type MachineInput } from '../replication/session-machine.ts';
import type { SessionOpened } from '../replication/session-store.ts';
import { untilSignalled } from '../base/wait-for-signal.ts';
import { requireLeader } from '../replication/leadership.ts';
import { heartbeatAll, propose, roundDone } from './leading.ts';
import { PROGRESS, type MultiPaxosState, type PaxosContext } from './multi-paxos-state.ts';
import type { MultiPaxosSettings } from './settings.ts';

/** Opens a client session. An unused session is eventually evicted. */
export function* open(settings: MultiPaxosSettings, ctx: PaxosContext): Flow<SessionOpened> {
  return { session: sessionName(yield* chosen({ kind: 'session' }, settings, ctx)) };
}

/** Proposes the update and responds once it is applied. */
export function* update(command: Command, settings: MultiPaxosSettings, ctx: PaxosContext): Flow<UpdateReply> {
  requireLeader(ctx.state, ctx);
  if (!isApplied(ctx.state.machine, command)) yield* chosen({ kind: 'command', command }, settings, ctx);
  return resultOf(ctx.state.machine, command);
}

/**
 * Serves a linearizable read. With `read-index`, the leader notes the highest slot that may have been acknowledged,
 * confirms its leadership with a heartbeat round that starts after the read arrived, and responds once that slot is
 * applied. With `log`, the read takes a log slot like any command.
 */
export function* read({ key }: ReadRequest, settings: MultiPaxosSettings, ctx: PaxosContext): Flow<ReadReply> {
  if (settings.reads === 'log') yield* chosen({ kind: 'none' }, settings, ctx);
  else yield* confirmed(settings, ctx);
  return { value: copyOf(ctx.state.machine.values[key] ?? null) };
}

function* confirmed(settings: MultiPaxosSettings, ctx: PaxosContext): Flow {
  const { ballot, round, slot } = ctx.update((state) => {
    requireLeader(state, ctx);
    // Everything that earlier leaders acknowledged is within the slots that this leader found in phase 1.
    const needed = Math.max(state.appliedTo, state.barrier);
    if (roundDone(state, state.round, settings)) heartbeatAll(state, settings, ctx);
    else {
      state.roundWanted = true;
      return { ballot: state.ballot, round: state.round + 1, slot: needed };
    }
    return { ballot: state.ballot, round: state.round, slot: needed };
  });
  const begun = { ballot, effect: false };
  yield* until(begun, settings, ctx, (state) => state.appliedTo >= slot && roundDone(state, round, settings));
}

/** Proposes a command and waits until its slot is applied. */
function* chosen(content: MachineInput, settings: MultiPaxosSettings, ctx: PaxosContext): Flow<number> {
  const { ballot, slot } = ctx.update((state) => {
    requireLeader(state, ctx);
    return { ballot: state.ballot, slot: propose(state, content, settings, ctx) };
  });
  yield* until({ ballot, effect: true }, settings, ctx, (state) => state.appliedTo >= slot);
  return slot;
}

/**
 * Waits until `reached` is true. Rejects if this server stops leading in `ballot`, because the slot could then hold
 * another leader's command.
 */
function* until(
  { ballot, effect }: { readonly ballot: number; readonly effect: boolean },
  { maxWait }: MultiPaxosSettings,
  ctx: PaxosContext,
  reached: (state: MultiPaxosState) => boolean,
): Flow {
  yield* untilSignalled({ signal: PROGRESS, maxWait, effect }, ctx, (state) => {
    if (state.role !== 'leader' || state.ballot !== ballot) {
      const what = `${ctx.self.id} is no longer leader in ballot ${ballot}`;
      throw reject('not-leader', what, { primary: state.leader }, !effect);
    }
    return reached(state);
  });
}
