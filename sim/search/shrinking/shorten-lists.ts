/**
 * A shrinking step for faults that list their messages. Delivering one more message causes further ones, which renumbers
 * the rest of a list. Each candidate is therefore a pilot run, in which a message has the fate of its counterpart in the
 * failing run: the one with the same link and name that is nearest in time. A plain run confirms the new numbers.
 */
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { OpenList } from '../../faults/inject/live-faults.ts';
import type { MessageNumber } from '../../faults/kinds/network.ts';
import { evaluatedPilotRun } from '../../run/pilot-verdicts.ts';
import type { Pilot } from '../../run/pilot.ts';
import { EventKind } from '../../world/event-kind.ts';
import { messageKey } from '../../world/network/link-fate.ts';
import type { Node } from '../../world/nodes/node.ts';
import { answerOf } from '../trials/oracle.ts';
import { optionsOf } from '../trials/trial.ts';
import { violationTime } from './likely-faults.ts';
import { isByChance, listing, listsMessages, narrowFaults, removeChunks, type Affected } from './messages.ts';
import type { ShrinkState } from './shrink-state.ts';

interface Sent {
  readonly at: Micros;
  readonly message: MessageNumber;
  readonly name: string;
  /** The link and the name. */
  readonly channel: string;
  /** The fault that has affected it. */
  id?: string;
}

/** Returns the id of the fault that is to affect a message. */
type Fates = (sent: Sent) => string | undefined;

/** The messages of a run that may have the failure, and the time of its violation. */
interface Candidate {
  readonly sent: readonly Sent[];
  readonly until: Micros;
}

const messagesOf = (fault: Fault): readonly MessageNumber[] => ('messages' in fault && fault.messages) || [];

export const countListed = (faults: FaultSchedule): number => faults.flatMap(messagesOf).length;

const affectedIn = (all: readonly Sent[]): readonly (Sent & Affected)[] =>
  all.filter((sent): sent is Sent & Affected => sent.id !== undefined);

/** Removes the listed messages that the failure does not need, in about `mostRuns` runs. */
export function shortenLists(m: ShrinkState, mostRuns: number): void {
  const lists = m.trial.faults.filter((fault) => listsMessages(fault) && !isByChance(fault));
  if (lists.length === 0) return;
  const ids = lists.map(({ id }) => id);
  const lastRun = m.oracle.runs + mostRuns;
  const numbers = new Map(lists.flatMap((fault) => messagesOf(fault).map((one) => [messageKey(...one), fault.id])));
  const first = runWith(m, ids, ({ message }) => numbers.get(messageKey(...message)));
  if (first === undefined) return;
  let best = first.sent;
  let affected = affectedIn(best);
  const accept = ({ sent }: Candidate, until: Micros): boolean => {
    const next = sent.filter(({ at }) => at <= until);
    if (!m.acceptFaults('severity', listing(m.trial.faults, ids, affectedIn(next)))) return false;
    best = next;
    affected = affectedIn(next);
    return true;
  };
  // Some violations are dated before their cause.
  const endsAtViolation = accept(first, first.until);
  const remove = (some: readonly Sent[]): void => {
    if (some.length === 0 || m.oracle.runs >= lastRun || m.oracle.ended !== undefined) return;
    const next = runWith(m, ids, counterparts(best, new Set(some)));
    if (next === undefined) return;
    const until = endsAtViolation ? next.until : Infinity;
    if (affectedIn(next.sent).filter(({ at }) => at <= until).length < affected.length) accept(next, until);
  };
  for (const field of ['name', 'channel'] as const) {
    const groupOf = (sent: Sent): string => `${sent.id}\n${sent[field]}`;
    for (const group of new Set(affected.map(groupOf))) remove(affected.filter((sent) => groupOf(sent) === group));
  }
  removeChunks(
    () => affected.length,
    (start, end) => remove(affected.slice(start, end)),
  );
  narrowFaults(m, affected);
}

/** Gives each message the fate of its counterpart in `earlier`, unless that is `spared`. */
function counterparts(earlier: readonly Sent[], spared: ReadonlySet<Sent>): Fates {
  const channels = new Map<string, Sent[]>();
  for (const sent of earlier.toReversed()) channels.getOrInsert(sent.channel, []).push(sent);
  return ({ channel, at }) => {
    const ahead = channels.get(channel) ?? [];
    const distance = (place: number): Micros => Math.abs((ahead.at(place)?.at ?? Infinity) - at);
    while (distance(-2) < distance(-1)) ahead.pop();
    // The messages of one instant match in order.
    const nearest = ahead.at(-2)?.at === ahead.at(-1)?.at ? ahead.pop() : ahead.at(-1);
    return nearest === undefined || spared.has(nearest) ? undefined : nearest.id;
  };
}

/** Runs the trial with new lists for the faults with these ids. Returns undefined if it does not have the failure. */
function runWith(
  { oracle, scenario, trial }: ShrinkState,
  ids: readonly string[],
  fates: Fates,
): Candidate | undefined {
  if (!oracle.spend()) return undefined;
  const sent: Sent[] = [];
  const begin: Pilot['begin'] = (live, world) => {
    const lists = new Map<string, OpenList>();
    for (const fault of schedule(trial.faults)) {
      if (ids.includes(fault.id)) lists.set(fault.id, live.addOpenList(fault));
      else live.add(fault);
    }
    world.network.onSend = (sender, receiver, kind, message, index): void => {
      const from = world.nodes[sender] as Node;
      const to = world.nodes[receiver] as Node;
      const name = kind === EventKind.response ? '' : (world.messages.names[message] as string);
      const one: Sent = {
        at: world.now,
        message: [from.id, to.id, index],
        name,
        channel: `${sender} ${receiver} ${name}`,
      };
      const id = fates(one);
      if (id !== undefined && lists.get(id)?.(from, to, index) === true) one.id = id;
      sent.push(one);
    };
  };
  const pilot = { until: Infinity, most: trial.faults.length, begin, step: (): void => undefined };
  const options = { ...optionsOf(trial), seed: trial.seed, params: trial.params };
  const { result } = evaluatedPilotRun(scenario, options, pilot, (faults) => faults) ?? {};
  if (result === undefined) return { sent, until: Infinity };
  const isSame = answerOf({ result }, oracle.property, oracle.safetyOnly, oracle.way) === 'same';
  return isSame ? { sent, until: violationTime(result, oracle.property) } : undefined;
}
