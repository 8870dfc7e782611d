/** A shrinking step that reduces a bad network to the messages that matter. */
import { ms, type Micros } from '../../base/time.ts';
import type { Fault, FaultOf } from '../../faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { MessageNumber } from '../../faults/kinds/network.ts';
import { pilotRun } from '../../run/pilot.ts';
import { optionsOf } from '../trials/trial.ts';
import type { ShrinkState } from './shrink-state.ts';

/** A message that the fault with this id has affected. */
export interface Affected {
  readonly id: string;
  readonly at: Micros;
  readonly message: MessageNumber;
}

/** A longer list of messages explains less than a probability does. */
const MAX_LISTED = 24;
const MAX_RUNS = 120;

/** Returns whether a fault affects a random share of the messages on its links. */
export const isByChance = (fault: Fault): fault is FaultOf<'loss' | 'duplicate' | 'reorder'> =>
  (fault.kind === 'loss' || fault.kind === 'duplicate' || fault.kind === 'reorder') && fault.probability < 1;

export const listsMessages = (fault: Fault): boolean => 'messages' in fault;

/** Replaces the probabilities of faults by lists of the messages that the failure needs. Those after `until` are left out. */
export function reduceToMessages(m: ShrinkState, until: Micros): void {
  const { trial, oracle } = m;
  const ids = trial.faults.filter(isByChance).map(({ id }) => id);
  if (ids.length === 0) return;
  const lastRun = oracle.runs + MAX_RUNS;
  const fails = (some: readonly Affected[]): boolean =>
    oracle.runs < lastRun && oracle.ask({ ...trial, faults: listing(trial.faults, ids, some) }) === 'same';
  const all = affectedBy(m, ids);
  const first = [all.filter(({ at }) => at <= until), all].find(fails);
  if (first === undefined) return;
  let kept = first;
  removeChunks(
    () => kept.length,
    (start, end) => {
      const rest = kept.toSpliced(start, end - start);
      if (fails(rest)) kept = rest;
    },
  );
  if (kept.length > MAX_LISTED || !m.acceptFaults('severity', listing(trial.faults, ids, kept))) return;
  narrowFaults(m, affectedBy(m, ids));
}

/** Offers ever smaller ranges of messages to `remove`. Later ones go first, because that renumbers no earlier one. */
export function removeChunks(count: () => number, remove: (start: number, end: number) => void): void {
  for (let size = Math.ceil(count() / 2); size >= 1;) {
    const before = count();
    for (let end = before; end > 0; end -= size) remove(Math.max(0, end - size), end);
    if (size > 1 || count() === before) size = Math.floor(size / 2);
  }
}

export function narrowFaults(m: ShrinkState, affected: readonly Affected[]): void {
  m.acceptFaults('time', schedule(m.trial.faults.map((fault) => narrowed(fault, affected))));
}

function affectedBy({ oracle, scenario, trial }: ShrinkState, ids: readonly string[]): Affected[] {
  const affected: Affected[] = [];
  if (!oracle.spend()) return affected;
  pilotRun(scenario, optionsOf(trial), {
    until: Infinity,
    begin(live, world) {
      for (const fault of schedule(trial.faults)) live.add(fault);
      world.network.onAffected = (id, message): void => {
        if (ids.includes(id)) affected.push({ id, at: world.now, message });
      };
    },
    step: () => undefined,
  });
  return affected;
}

/** Limits the faults with these ids to the given messages, and to their links. */
export function listing(faults: FaultSchedule, ids: readonly string[], affected: readonly Affected[]): FaultSchedule {
  return faults.flatMap((fault) => {
    if (!ids.includes(fault.id)) return fault;
    const messages = affected.filter(({ id }) => id === fault.id).map(({ message }) => message);
    const ends = (i: 0 | 1): string[] => [...new Set(messages.map((message) => message[i]))].sort();
    const certain = 'probability' in fault && { probability: 1 };
    return messages.length === 0 ? [] : ({ ...fault, from: ends(0), to: ends(1), ...certain, messages } as Fault);
  });
}

/** Limits a fault to the whole milliseconds from its first message to its last. */
function narrowed(fault: Fault, affected: readonly Affected[]): Fault {
  const times = affected.filter(({ id }) => id === fault.id).map(({ at }) => at - (at % ms(1)));
  if (times.length === 0 || fault.for === undefined) return fault;
  const end = Math.min(fault.at + fault.for, Math.max(...times) + ms(1));
  const at = Math.max(fault.at, Math.min(...times, end - ms(1)));
  return { ...fault, at, for: end - at } as Fault;
}
