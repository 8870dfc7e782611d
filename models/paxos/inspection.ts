/** Exposes a server's state to the Paxos invariant checks (sim/check/invariants). */
import type { AcceptedValue, PaxosView } from '../../sim/index.ts';
import type { MachineInput } from '../replication/session-machine.ts';
import type { MultiPaxosState } from './multi-paxos-state.ts';
import { slotAt } from './slots.ts';

/**
 * Returns the view of a server that `paxosInvariants({ view: multiPaxosView })` checks: the promises and votes that
 * other servers may have seen.
 */
export function multiPaxosView(state: MultiPaxosState): PaxosView {
  // The server has lost its promise and no longer responds, so there is nothing to check.
  if (state.amnesia) return { promised: Infinity, accepted: [], compactedTo: Infinity };
  return {
    promised: state.toldPromise,
    accepted: votes(state),
    learned: learned(state),
    appliedTo: state.appliedTo,
    // The server sends no promise until it has learned the slots whose votes it may have lost.
    compactedTo: Math.max(state.log.base, state.lostTo),
  };
}

function* votes({ log, changed }: MultiPaxosState): Generator<readonly [number, AcceptedValue]> {
  for (const slot of changed) {
    const reported = slotAt(log, slot)?.told ?? null;
    if (reported !== null) yield [slot, { ballot: reported.ballot, value: textOf(reported.content) }];
  }
}

function* learned({ log, changed }: MultiPaxosState): Generator<readonly [number, string]> {
  for (const slot of changed) {
    const chosen = slotAt(log, slot)?.chosen ?? null;
    if (chosen !== null) yield [slot, textOf(chosen)];
  }
}

function textOf(content: MachineInput): string {
  if (content.kind !== 'command') return content.kind === 'none' ? 'no-op' : 'a new session';
  const { session, seq, key } = content.command;
  return `update ${seq} of ${session} (${content.command.f} ${key})`;
}
