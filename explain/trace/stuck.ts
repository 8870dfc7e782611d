/** Explains a liveness violation by what the watched nodes keep repeating, or by what they are still waiting for. */
import { appendTo, valueAt } from '../../sim/base/collections.ts';
import { canonicalJson } from '../../sim/base/json.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import { pathText } from './change-text.ts';
import type { Events } from './events.ts';
import type { Analysis } from './interest.ts';
import type { Choice } from './selection.ts';

const MOST_EXCHANGES = 3;
const LEAST_REPEATS = 3;
const MOST_AWAITED = 2;

/** Returns the nodes that the witness names or whose state the check read. */
function watchedNodes({ events, relevance: { focus } }: Analysis): string[] {
  const watched = events.trace.nodes.filter(
    (node) => focus.named.has(node) || focus.reads.some((read) => read.node === node),
  );
  return watched.length > 0 ? watched : [...events.trace.nodes];
}

/** Returns what an event receives and sends, without numbers, which can grow although nothing progresses. */
const outcomeOf = (events: Events, event: number): string =>
  events
    .rowsOf(event)
    .map((row) => `${events.kind(row)} ${events.label(row)} ${events.payload(row)?.replaceAll(/[\d,.]+/g, '')}`)
    .join();

/**
 * Returns the exchanges that repeat between `since` and the deadline. Those that did not occur before `faultAt` come first,
 * and then those that change nothing or have watched nodes at both ends.
 */
export function repeatedExchanges(
  analysis: Analysis,
  faultAt: Micros,
  since: Micros,
  canShow: (event: number) => boolean,
): Choice[] {
  const { events, relevance } = analysis;
  const watched = new Set(watchedNodes(analysis));
  const usual = new Set<string>();
  const groups = new Map<string, number[]>();
  for (const event of events.between(0, relevance.focus.last + 1)) {
    const ends = [events.node(event), events.peer(event)];
    const isAttempt = events.kind(event) === 'deliver' ? !events.isResponse(event) : events.kind(event) === 'timeout';
    if (!isAttempt || !ends.some((node) => watched.has(node)) || !canShow(event)) continue;
    if (events.at(event) < faultAt) usual.add(outcomeOf(events, event));
    else if (events.at(event) >= since) appendTo(groups, ends.join() + outcomeOf(events, event), event);
  }
  const middle = (since + events.at(relevance.focus.last)) / 2;
  const loops = [...groups.values()]
    .filter((group) => group.length >= LEAST_REPEATS && events.at(group.at(-1) as number) > middle)
    .map((group) => ({
      event: group.at(-1) as number,
      repeats: group.slice(0, -1),
      remark: 'this exchange repeats',
    }));
  const isIdle = (event: number): boolean => events.changesOf(event).length === 0;
  const rank = ({ event }: Choice): number =>
    (2 * Number(!usual.has(outcomeOf(events, event))) + Number(isIdle(event))) *
    [events.node(event), events.peer(event)].filter((node) => watched.has(node)).length ** 2;
  const best = loops.filter((loop) => rank(loop) > 0).toSorted((a, b) => rank(b) - rank(a));
  const shown = best.slice(0, MOST_EXCHANGES);
  // A node that ignores a message does so because of the state in which its last change left it.
  const reasons = shown
    .filter(({ event }) => events.kind(event) === 'deliver' && isIdle(event))
    .map(({ event }) => ({ event: relevance.writers.last(events.node(event), [], event), repeats: [] }));
  return [...shown, ...reasons.filter(({ event }) => event > 0)];
}

/** Returns the last change to what the check read, preferring a node or an entry that the witness names. */
export function lastProgress({ relevance: { focus, writers } }: Analysis): Choice[] {
  const named = focus.reads.filter(({ node, path }) =>
    [node, ...path.slice(1)].some((word) => focus.named.has(String(word))),
  );
  return (named.length > 0 ? named : focus.reads)
    .map(({ node, path }) => ({
      event: writers.last(node, path),
      repeats: [],
      remark: 'the last progress that the check sees',
    }))
    .filter(({ event }) => event > 0)
    .toSorted((a, b) => a.event - b.event)
    .slice(-1);
}

/** Returns the last lost message to a watched node after which no such message arrived. */
export function awaitedMessage(analysis: Analysis): Choice[] {
  const { events, relevance } = analysis;
  const watched = new Set(watchedNodes(analysis));
  const lost = new Map<string, number>();
  for (const { row, kind, node, peer, label } of events.reader.of('deliver', 'drop')) {
    if (row > relevance.focus.last || !watched.has(node) || analysis.losses.faultOf(row)?.unneeded) continue;
    lost.delete(`${peer} ${node} ${label}`);
    if (kind === 'drop') lost.set(`${peer} ${node} ${label}`, row);
  }
  return [...lost.values()]
    .slice(-1)
    .map((event) => ({ event, repeats: [], remark: 'no further such message arrives by the deadline' }));
}

const itemName = ({ isItem, path, before, after }: StateChange): string =>
  isItem ? canonicalJson(after ?? before) : String(path.at(-1));

/** Returns the events that added the oldest items, such as locks or waiting requests, to containers that normally drain. */
export function heldItems(analysis: Analysis): Choice[] {
  const { events, relevance } = analysis;
  const containers = new Map<string, { name: string; removed: number; held: Map<string, number> }>();
  for (const event of events.between(0, relevance.focus.last + 1))
    for (const change of events.isOnClient(event) ? [] : events.changesOf(event)) {
      if ((change.before !== undefined && change.after !== undefined) || !events.matters(event, change)) continue;
      const name = pathText(change.isItem ? change.path : change.path.slice(0, -1));
      const container = valueAt(containers, `${events.node(event)} ${name}`, () => ({
        name,
        removed: 0,
        held: new Map(),
      }));
      if (change.after !== undefined) container.held.set(itemName(change), event);
      else if (container.held.delete(itemName(change)) && events.kind(event) !== 'boot') container.removed++;
    }
  return [...containers.values()]
    .filter(({ removed, held }) => held.size > 0 && held.size <= removed)
    .map(({ name, held: [oldest] }) => ({
      event: oldest?.[1] ?? 0,
      repeats: [],
      remark: `${name} still has this item at the deadline`,
    }))
    .filter(({ event }) => !events.isOfDesign(event))
    .toSorted((a, b) => a.event - b.event)
    .slice(0, MOST_AWAITED);
}
