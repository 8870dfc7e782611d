/**
 * A replicated state machine: a key-value store with client sessions (Raft dissertation §6.3).
 *
 * Each update carries a session and a sequence number and is applied at most once, so a client can safely retry.
 * Sessions are part of the replicated state. A log entry opens each one, and when there are too many, every server
 * evicts the least recently used one at the same entry. An update of an evicted session is rejected, because it is no
 * longer known whether it was applied.
 */
import { canonicalJson, reject, byName } from '../../sim/index.ts';
import { change } from './apply-change.ts';
import type { Command, StoredValue, UpdateReply } from './command.ts';
import { doOnce, type IdempotencyKeys } from './idempotency-keys.ts';

/** The state machine input that a log entry holds. */
export type MachineInput =
  /** A no-op: a new leader's first entry, or one that fills a gap. */
  | { readonly kind: 'none' }
  | { readonly kind: 'command'; readonly command: Command }
  /** Opens a session, whose name is derived from the entry's index. */
  | { readonly kind: 'session' };

export interface Session {
  /** The sequence number of the last applied update. */
  seq: number;
  /** The result of that update. */
  applied: boolean;
  /** The index of the last log entry that used this session. */
  usedAt: number;
}

export interface SessionMachine {
  values: Record<string, StoredValue>;
  sessions: Record<string, Session>;
  /** The applied idempotency keys. It is absent until an operation has one. */
  operations?: IdempotencyKeys;
}

export const emptyMachine = (): SessionMachine => ({ values: byName(), sessions: byName() });

/** Serialises the state machine for a snapshot. */
export const textOf = ({ operations, ...machine }: SessionMachine): string =>
  canonicalJson(operations === undefined ? machine : { ...machine, operations: [...operations] });

/** Restores the state machine from a snapshot. */
export function restoreMachine({ text }: { readonly text: string }): SessionMachine {
  const { values, sessions, operations } = JSON.parse(text) as SessionMachine;
  const machine = { values: byName(values), sessions: byName(sessions) };
  return operations === undefined ? machine : { ...machine, operations: new Map(operations) };
}

/** Returns the name of the session that the entry at `index` opens. */
export const sessionName = (index: number): string => `#${index}`;

/** Applies the entry at `index`. `mostSessions` must be the same on every server. */
export function apply(machine: SessionMachine, index: number, input: MachineInput, mostSessions: number): void {
  if (input.kind === 'session') openSession(machine, index, mostSessions);
  else if (input.kind === 'command') applyOnce(machine, index, input.command);
}

/** Returns whether the command has already been applied, as happens when a response is lost and the client retries. */
export const isApplied = ({ sessions, operations }: SessionMachine, { session, seq, operation }: Command): boolean =>
  operation === undefined ? sessions[session]?.seq === seq : operations?.has(operation) === true;

/** Returns the result of an applied command. Rejects with an indefinite error if the session no longer has it. */
export function resultOf(
  { sessions, operations }: SessionMachine,
  { session: name, seq, operation }: Command,
): UpdateReply {
  if (operation !== undefined) return { applied: operations?.get(operation) === true };
  const session = sessions[name];
  // An earlier attempt may have been applied before the session expired.
  if (session === undefined)
    throw reject('session-expired', `session ${name} is unknown or has expired`, undefined, false);
  if (session.seq !== seq)
    throw reject('superseded', `session ${name} has moved on to update ${session.seq}`, undefined, false);
  return { applied: session.applied };
}

function openSession({ sessions }: SessionMachine, index: number, mostSessions: number): void {
  sessions[sessionName(index)] = { seq: 0, applied: false, usedAt: index };
  const names = Object.keys(sessions);
  if (names.length <= mostSessions) return;
  let oldest = names[0] as string;
  // There are no ties, because each entry uses only one session.
  for (const name of names)
    if ((sessions[name] as Session).usedAt < (sessions[oldest] as Session).usedAt) oldest = name;
  delete sessions[oldest];
}

function applyOnce(machine: SessionMachine, index: number, command: Command): void {
  const { operation } = command;
  if (operation !== undefined) {
    doOnce((machine.operations ??= new Map()), operation, () => change(machine, command));
    return;
  }
  const session = machine.sessions[command.session];
  if (session === undefined) return;
  session.usedAt = index;
  if (session.seq >= command.seq) return;
  session.seq = command.seq;
  session.applied = change(machine, command);
}
