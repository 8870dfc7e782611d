/**
 * The rules that lead from a step to earlier events which explain it, although no message links them.
 * Measure a change with `npm run bench:steps`.
 */
import { isSameData } from '../../sim/base/values/same-data.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import { notableChanges, type Analysis } from './interest.ts';
import { overlaps } from './writers.ts';

type Rule = (analysis: Analysis, event: number) => readonly (number | undefined)[];

/** A node acts in the role that it took last. */
const lastRoleChange: Rule = ({ events }, event) => {
  const row = events.phaseRows(events.node(event)).findLast((one) => one < event);
  const isDuringRun = row !== undefined && events.isRoleChange(row) && !events.isStartUp(row);
  return isDuringRun && events.kind(event) !== 'boot' ? [events.eventOf[row]] : [];
};

/**
 * A value that the check read conflicts with its last writer if it is replaced, or falls. If the violation raises it, as a
 * commit index, it conflicts with the first event that raised it that far.
 */
const conflictingChange: Rule = ({ events, relevance }, event) => {
  const read = events
    .changesOf(event)
    .filter((change) => change.before !== undefined && relevance.isRead(event, change));
  return read.slice(0, 2).map(({ path, before, after }) => {
    const exceeds = (value: unknown): boolean => typeof value === 'number' && value > (before as number);
    if (!exceeds(after)) return relevance.writers.last(events.node(event), path, event);
    if (event !== events.eventOf[relevance.focus.row]) return undefined;
    const passes = (other: StateChange): boolean => isSameData(other.path, path) && exceeds(other.after);
    return events.between(0, event).find((other) => events.changesOf(other).some(passes));
  });
};

/** A request that visits a node twice is not atomic: another event can change the same data in between. */
const interleaving: Rule = (analysis, event) => {
  const { events, relevance, subjects } = analysis;
  const node = events.node(event);
  const origin = events.originOf(event);
  const since = events.between(origin, event).filter((other) => events.node(other) === node);
  const visit = since.findLast((other) => events.originOf(other) === origin);
  if (visit === undefined || events.isOnClient(event)) return [];
  const changes = notableChanges(analysis, event);
  // In a table, only the entry of the violation's key counts.
  const entries = changes
    .map(({ path }) => path.slice(0, path.findIndex((key) => subjects.inValue(key) !== 0) + 1))
    .filter(({ length }) => length > 0);
  const paths = entries.length > 0 ? entries : changes.map(({ path }) => path.slice(0, 2));
  const rival = relevance.writers.lastWhere(node, event, (change) => paths.some((path) => overlaps(path, change.path)));
  return rival > visit ? [visit, rival] : [];
};

/** A node recovers from its disk, so the writes that its crash interrupted matter, with the earlier ones of their handler. */
const interruptedWrites: Rule = ({ events }, event) => {
  const last = events.kind(event) === 'boot' && events.isCustom(event) ? events.lastWriteBefore(event) : 0;
  if (last === 0 || events.kind(events.nextSyncOrCrash(last)) !== 'crash') return [];
  const origin = events.originOf(last);
  const isOwnWrite = (other: number): boolean =>
    events.node(other) === events.node(last) && events.originOf(other) === origin && events.has(other, 'write');
  return [events.between(origin, last).findLast(isOwnWrite), last];
};

/** A node that notes why it sends a message has explained what the receiver does. */
const notedSender: Rule = ({ events }, event) => {
  const sender = events.kind(event) === 'deliver' ? (events.eventOf[events.sending(event)] as number) : 0;
  return sender > 0 && events.has(sender, 'note') && events.hasRareSentence(sender) ? [sender] : [];
};

const RULES: readonly Rule[] = [lastRoleChange, conflictingChange, interleaving, interruptedWrites, notedSender];

export const causesOf = (analysis: Analysis, event: number): number[] =>
  RULES.flatMap((rule) => rule(analysis, event)).filter((cause): cause is number => cause !== undefined && cause > 0);
