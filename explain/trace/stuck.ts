/** Explains a liveness violation by what the watched nodes keep repeating, or by what they are still waiting for. */
import { appendTo } from '../../sim/base/collections.ts';
import { isSameData } from '../../sim/base/values/same-data.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { FaultOutcome } from '../../sim/run/result.ts';
import type { StateRead } from '../../sim/trace/trace.ts';
import type { Events } from './events.ts';
import type { Analysis } from './interest.ts';
import { alone, type Choice } from './selection.ts';

const MAX_EXCHANGES = 3;
const LEAST_REPEATS = 3;

/**
 * A check of all nodes stops at the first one that fails it. If it read one field of each, and only the last value differs,
 * that node is to blame. Of two nodes, it must also be the only one that a fault has affected.
 */
export function readsOfLaggard(reads: readonly StateRead[], faults: readonly FaultOutcome[]): readonly StateRead[] {
  const [last, ...others] = reads.toReversed();
  if (last === undefined || others.length === 0) return reads;
  const isAffected = ({ node }: StateRead): boolean => faults.some(({ nodes }) => nodes.includes(node));
  const isPeer = ({ node, path, value }: StateRead): boolean =>
    node !== last.node && isSameData(path, last.path) && isSameData(value, others[0]?.value);
  const isOdd = others.every(isPeer) && !isSameData(last.value, others[0]?.value);
  return isOdd && (others.length > 1 || (isAffected(last) && !others.some(isAffected))) ? [last] : reads;
}

/** Returns the events of the nodes that `readsOfLaggard` has cleared, if they never exchange a message with the laggard. */
export function healthyPeers({ events, relevance: { focus } }: Analysis, reads: readonly StateRead[]): number[] {
  if (focus.reads.length === reads.length) return [];
  const laggard = focus.reads[0]?.node;
  const healthy = new Set(reads.map(({ node }) => node).filter((node) => node !== laggard));
  for (const { node, peer } of events.reader.of('deliver', 'drop')) {
    if (node === laggard) healthy.delete(peer);
    if (peer === laggard) healthy.delete(node);
  }
  return events.all.filter((event) => healthy.has(events.node(event)) || healthy.has(events.peer(event)));
}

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
    // A response repeats only because its request does, so requests and timeouts stand for an exchange.
    const isAttempt = events.kind(event) === 'deliver' ? !events.isResponse(event) : events.kind(event) === 'timeout';
    if (!isAttempt || analysis.frequencies.isLate(event) || !ends.some((node) => watched.has(node)) || !canShow(event))
      continue;
    if (events.at(event) < faultAt) usual.add(outcomeOf(events, event));
    else if (events.at(event) >= since) appendTo(groups, ends.join() + outcomeOf(events, event), event);
  }
  // A loop that ended in the first half of the wait cannot be the reason why the run was still stuck at its end.
  const middle = (since + events.at(relevance.focus.last)) / 2;
  const loops = [...groups.values()]
    .filter((group) => group.length >= LEAST_REPEATS && events.at(group.at(-1) as number) > middle)
    .map((group) => ({ event: group.at(-1) as number, repeats: group.slice(0, -1), remark: 'this exchange repeats' }));
  const isIdle = (event: number): boolean => events.changesOf(event).length === 0;
  // An exchange that began with the fault weighs 2, and one that changes no state 1. Two watched ends count four times as
  // much as one. A usual exchange that changes state is ordinary work, and gets rank 0.
  const rank = ({ event }: Choice): number =>
    (2 * Number(!usual.has(outcomeOf(events, event))) + Number(isIdle(event))) *
    [events.node(event), events.peer(event)].filter((node) => watched.has(node)).length ** 2;
  const best = loops.filter((loop) => rank(loop) > 0).toSorted((a, b) => rank(b) - rank(a));
  const shown = best.slice(0, MAX_EXCHANGES);
  // A node that ignores a message does so because of the state in which its last change left it.
  const reasons = shown
    .filter(({ event }) => events.kind(event) === 'deliver' && isIdle(event))
    .map(({ event }) => alone(relevance.writers.last(events.node(event), [], event)));
  return [...shown, ...reasons.filter(({ event }) => event > 0)];
}

/** Returns the last change to what the check read, preferring a node or an entry that the witness names. */
export function lastProgress({ relevance: { focus, writers } }: Analysis): Choice[] {
  const named = focus.reads.filter(({ node, path }) =>
    [node, ...path.slice(1)].some((word) => focus.named.has(String(word))),
  );
  return (named.length > 0 ? named : focus.reads)
    .map(({ node, path }) => ({ ...alone(writers.last(node, path)), remark: 'the last progress that the check sees' }))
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
