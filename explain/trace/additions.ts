/**
 * The rules that add steps after the selection: the writers of the offending values, what the faults did directly, and what the
 * nodes had never done before them. Measure a change with `npm run bench:steps`.
 */
import { isObject } from '../../sim/base/objects.ts';
import { isSameData } from '../../sim/base/values/same-data.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import { causalPast } from '../facts/causal-past.ts';
import { pastEnds } from '../facts/past-ends.ts';
import type { StepContext } from './context.ts';
import { matters } from './fault-steps.ts';
import type { Analysis } from './interest.ts';
import { alone, canShow, type Choice } from './selection.ts';
import { writes } from './writers.ts';

const MAX_RESTARTS = 2;
const MAX_DELIVERIES = 2;
const MAX_SENDERS = 2;
const MAX_NEW = 3;

const acts = ({ events }: Analysis, event: number): boolean =>
  !events.isOnClient(event) &&
  (events.changesOf(event).some((change) => events.matters(event, change)) || events.has(event, 'write'));

/** Returns the last event for each key, in order. */
const lastOfEach = (some: readonly number[], keysOf: (event: number) => readonly string[]): number[] =>
  [...new Set(new Map(some.flatMap((event) => keysOf(event).map((key) => [key, event] as const))).values())].sort(
    (a, b) => a - b,
  );

/** Of events that have no step yet, keeps those that are tied most closely to the violation, and then the latest. */
const best = ({ relevance }: Analysis, some: readonly number[], shown: ReadonlySet<number>, most: number): number[] =>
  some
    .filter((event) => !shown.has(event))
    .toSorted((a, b) => (relevance.of[b] as number) - (relevance.of[a] as number) || b - a)
    .slice(0, most);

/**
 * Returns the restarts, the last late or duplicated delivery of each message that changes a node, and the event that sent
 * the first message which each fault lost. `past` are the events that may be shown, in order.
 */
function directEffects(
  analysis: Analysis,
  past: readonly number[],
  faultAt: Micros,
  shown: ReadonlySet<number>,
): number[] {
  const { events, frequencies, losses } = analysis;
  const since = past.filter((event) => events.at(event) >= faultAt);
  const restarts = since.filter((event) => events.kind(event) === 'boot' && losses.faultOf(event) !== undefined);
  const isDisturbed = (event: number): boolean =>
    events.kind(event) === 'deliver' &&
    (frequencies.isLate(event) || events.wasHeld(event) || events.isDuplicate(event)) &&
    acts(analysis, event);
  const deliveries = lastOfEach(since.filter(isDisturbed), (event) => [`${events.node(event)} ${events.label(event)}`]);
  const senders = new Map<string, number>();
  for (const event of past.filter((one) => acts(analysis, one)))
    for (const send of events.lostSends(event)) {
      const fault = losses.faultOf(events.fate[send] as number);
      if (fault !== undefined && !fault.unneeded && !senders.has(fault.id)) senders.set(fault.id, event);
    }
  return [
    ...best(analysis, restarts, shown, MAX_RESTARTS),
    ...best(analysis, deliveries, shown, MAX_DELIVERIES),
    ...best(analysis, [...senders.values()], shown, MAX_SENDERS),
  ];
}

/** Returns the last event with each kind of effect that did not occur before the first fault. That takes normal activity before it. */
function newSinceFault(
  analysis: Analysis,
  past: readonly number[],
  faultAt: Micros,
  shown: ReadonlySet<number>,
): number[] {
  const { events, frequencies } = analysis;
  const earlier = events.between(0, events.reader.firstAt(faultAt)).filter((event) => events.at(event) > 0);
  const known = new Set(earlier.flatMap((event) => frequencies.effectsOf(event)));
  if (known.size === 0) return [];
  const later = past.filter((event) => events.at(event) >= faultAt && acts(analysis, event));
  const novel = lastOfEach(later, (event) => frequencies.effectsOf(event).filter((effect) => !known.has(effect)));
  return best(analysis, novel, shown, MAX_NEW);
}

/**
 * Returns the events that wrote the offending values on a user's nodes: the element that the check read last on each of two nodes, with
 * its writer on the sender, and a value that the message names, on the node that it names.
 */
function lastWriters({ events, subjects, relevance: { focus, writers } }: Analysis, isStuck: boolean): number[] {
  const reads = isStuck ? [] : focus.reads.filter(({ value, path }) => value !== undefined && path.length > 1);
  const lastTwo = reads.slice(-2).toReversed();
  const elements = [...new Map(lastTwo.map((read) => [read.node, read])).values()].flatMap(({ node, path }) => {
    const event = writers.ofElement(node, path);
    const { after } = events.changesOf(event).findLast((change) => writes(change, path)) ?? {};
    const isCopy = (change: StateChange): boolean => isObject(after) && isSameData(change.after, after);
    return [event, writers.lastWhere(events.peer(event), events.sending(event), isCopy)];
  });
  const adds = (change: StateChange): boolean =>
    change.before === undefined && (subjects.inChange(change) & ~subjects.keys) !== 0;
  const named = [...focus.named].map((node) => writers.lastWhere(node, Infinity, adds)).filter((event) => event > 0);
  return [...elements, ...named.slice(0, 2)].filter(Boolean);
}

/** Applies the rules. Library models say in their own sentences what matters, so only a user's nodes get these steps. */
export function withAdditions(
  { verdict, until, result }: StepContext,
  analysis: Analysis,
  { faultAt, eligible }: { readonly faultAt: Micros | undefined; readonly eligible: Uint8Array },
  selected: readonly Choice[],
): readonly Choice[] {
  if (verdict === undefined) return selected;
  const { events, relevance } = analysis;
  // What keeps a system stuck can follow the last change that its check sees.
  const loops = verdict.kind === 'eventually' ? selected.map(({ event }) => event) : [];
  const flags = causalPast(events.trace, [...pastEnds(events.trace, verdict, until), ...loops]);
  const past = events
    .between(0, relevance.focus.last + 1)
    .filter((one) => flags[one] === 1 && eligible[one] === 1 && events.isCustom(one))
    .filter((one) => canShow(analysis, one));
  const shown = new Set(selected.flatMap(({ event, repeats }) => [event, ...repeats]));
  const added = new Set<number>();
  for (const rule of faultAt === undefined ? [] : [directEffects, newSinceFault])
    for (const event of rule(analysis, past, faultAt as Micros, new Set([...shown, ...added]))) added.add(event);
  // The detail of a note names the clock fault whose first reading it is.
  const needed = result.faults.filter(matters).map(({ id }) => id);
  const readings = [...events.reader.of('note')].filter(
    ({ row, detail = '' }) => row <= relevance.focus.last && needed.includes(detail),
  );
  const own = selected.map(({ event }) => event);
  for (const event of [
    ...lastWriters(analysis, verdict.kind === 'eventually'),
    ...readings.map(({ row }) => events.eventOf[row] as number),
  ])
    if (!own.includes(event) && eligible[event] === 1 && events.isCustom(event) && canShow(analysis, event))
      added.add(event);
  return [...selected, ...[...added].map(alone)].toSorted((a, b) => a.event - b.event);
}
