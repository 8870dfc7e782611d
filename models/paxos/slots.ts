/** The in-memory slots of the replicated log. Each slot is a separate Paxos instance ("Paxos made simple", §3). */
import type { MachineInput } from '../replication/session-machine.ts';

/** An acceptor's vote in a slot. */
export interface Vote {
  readonly ballot: number;
  readonly content: MachineInput;
}

export interface Slot {
  /** This acceptor's highest vote, or null if it has not voted. */
  vote: Vote | null;
  /** Its highest vote that other servers have seen. Only checks read it. */
  told: Vote | null;
  /** The chosen value, or null if this learner does not know it yet. */
  chosen: MachineInput | null;
}

export interface SlotLog {
  /** The last compacted slot. A durable snapshot covers all slots up to this one. */
  base: number;
  /** The slots from `base` + 1 on, without gaps. */
  slots: Slot[];
}

export const lastSlot = ({ base, slots }: SlotLog): number => base + slots.length;

/** Returns the slot with this number, or undefined if it is compacted or beyond the end of the log. */
export const slotAt = (log: SlotLog, slot: number): Slot | undefined => log.slots[slot - log.base - 1];

/** Returns the slot with this number, extending the log if necessary. The number must be above `base`. */
export function ensureSlot(log: SlotLog, slot: number): Slot {
  while (lastSlot(log) < slot) log.slots.push({ vote: null, told: null, chosen: null });
  return slotAt(log, slot) as Slot;
}

/** Drops the slots up to `slot`. */
export function dropTo(log: SlotLog, slot: number): void {
  if (slot <= log.base) return;
  log.slots.splice(0, slot - log.base);
  log.base = slot;
}
