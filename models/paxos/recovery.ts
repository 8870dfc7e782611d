/** Recovers a server's state from disk after a crash. */
import type { DiskView } from '../../sim/index.ts';
import { restoreMachine } from '../replication/session-machine.ts';
import { freshState, type MultiPaxosState, type PaxosContext } from './multi-paxos-state.ts';
import { readPromise, readSnapshot, readVotes } from './storage.ts';

export function recoveredState(disk: DiskView, ctx: PaxosContext): MultiPaxosState {
  const state = freshState();
  const record = readPromise(state, disk);
  if (record === 'damaged') {
    // Any new promise could contradict the lost one.
    state.broken = 'the record of its promise is damaged';
    state.amnesia = true;
    return state;
  }
  if (record !== 'none') {
    state.serial = record.serial;
    state.promised = record.promised;
  }
  const snapshot = readSnapshot(disk);
  if (snapshot !== null) {
    state.snapshot = snapshot;
    state.machine = restoreMachine(snapshot);
    state.appliedTo = snapshot.slot;
    state.log.base = snapshot.slot;
  }
  readVotes(state, disk, record);
  if (state.lostTo > 0)
    ctx.note(`votes in slots up to ${state.lostTo} may be lost: makes no promises until it has learned those slots`);
  state.toldPromise = state.promised;
  state.seen = state.promised;
  state.changedAt = ctx.clock.monotonic;
  return state;
}
