/** Follows a violation back through the trace, and returns the steps for the events that explain it. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { StateRead, TraceData } from '../../sim/trace/trace.ts';
import { counted } from '../base/quantity.ts';
import { causalPast } from '../facts/causal-past.ts';
import { pastEnds } from '../facts/past-ends.ts';
import { peerDecisions } from '../facts/peer-decisions.ts';
import { withAdditions } from './additions.ts';
import { keptLines, pathText } from './change-text.ts';
import { compactValue } from './compact-value.ts';
import type { Draft, StepContext } from './context.ts';
import { likelyCulprit, suspectsOf, type Handler, type Suspect } from './culprits.ts';
import { EventText, listed } from './event-text.ts';
import { Events } from './events.ts';
import type { Site } from './fault-steps.ts';
import { Frequencies } from './frequencies.ts';
import { notableChanges, troubleOf, type Analysis } from './interest.ts';
import { Losses } from './losses.ts';
import { quorumOf } from './quorum.ts';
import { Relevance, TIE, type Focus } from './relevance.ts';
import { alone, canShow, Selection, type Choice } from './selection.ts';
import { followRequest, laterLosses } from './request-path.ts';
import { awaitedMessage, healthyPeers, lastProgress, readsOfLaggard, repeatedExchanges } from './stuck.ts';
import { Subjects } from './subjects.ts';
import { programNodes } from './symptom-steps.ts';
import { witnessOperations } from '../facts/witness-operations.ts';
import type { WitnessSteps } from './witness-steps.ts';
import { longestDelay, surgingSentence } from './waits.ts';
import { overlaps } from './writers.ts';

export interface Inquiry {
  readonly witness: WitnessSteps | undefined;
  /** The time of the first fault that had an effect, if any. */
  readonly faultAt: Micros | undefined;
  /** Events after this time are left out. */
  readonly latest: Micros;
  /** Whether the violation is about many requests, so that the steps show when each kind of trouble began. */
  readonly showsOnsets: boolean;
  readonly most: number;
}

export interface EventSteps {
  readonly steps: readonly Draft[];
  readonly sites: readonly Site[];
  /** The event that stands for a violation which has none of its own. */
  readonly lastEvent: Pick<Draft, 'at' | 'row' | 'lastRow' | 'node'> | undefined;
  /** The values that the check read: `m1.holds = true`. */
  readonly values: readonly string[];
  /** By the id of an operation: the nodes that responded to it, if not all did. */
  readonly quorums: ReadonlyMap<number, string>;
  readonly handlers: Handlers;
}

/** By the row of each step that a custom node handles. */
export type Handlers = ReadonlyMap<number, Handler>;

const MAX_VALUES = 4;
const MAX_CITED = 8;
/** If the causal past has at most this many events that change a state, all of them are shown. */
const SMALL_PAST = 15;
/** If it has at most this many events of custom nodes, those that change nothing are shown too. */
const TINY_PAST = 6;

export function eventSteps(context: StepContext, trace: TraceData, inquiry: Inquiry): EventSteps {
  const { witness, showsOnsets } = inquiry;
  const events = new Events(trace, context.result.nodes);
  const described = witness === undefined ? [] : [...witness.operations, witness.violation];
  const { subjects, focus } = focusOf(context, events, inquiry, described);
  const relevance = new Relevance(events, subjects, focus);
  const firstAnchor = relevance.anchors.reduce((first, one) => Math.min(first, events.at(one)), inquiry.latest);
  const disturbedAt = inquiry.faultAt ?? Math.min(firstAnchor, showsOnsets ? firstRoleChange(events) : Infinity);
  const analysis: Analysis = {
    events,
    subjects,
    relevance,
    frequencies: new Frequencies(events, disturbedAt),
    losses: new Losses(events, context.result),
  };
  const eligible = eligibleEvents(context, analysis);
  for (const { operation, row } of described)
    if (operation !== undefined || row === context.loss?.row) eligible[events.eventOf[row] as number] = 0;
  const path = followRequest(context, analysis);
  for (const event of [...path.bystanders, ...healthyPeers(analysis, readsOf(context, events))]) eligible[event] = 0;
  const selected = new Selection(analysis, {
    eligible,
    // Without a fault, overload can have built up since the start.
    since: showsOnsets && inquiry.faultAt === undefined ? 0 : Math.min(firstAnchor, disturbedAt),
    settledAt: showsOnsets ? Math.max(context.until, context.result.healedAt || Infinity) : Infinity,
    showsOnsets,
    ends: showsOnsets ? [] : [...described.map(({ row }) => row).toReversed(), ...relevance.readWriters],
  }).choose(
    [...requiredEvents(context, analysis, inquiry), ...path.required].filter(({ event }) => eligible[event] === 1),
    inquiry.most,
  );
  const choices: readonly Suspect[] = showsOnsets
    ? selected
    : withSuspects(
        withAdditions(context, analysis, { faultAt: inquiry.faultAt, eligible }, selected),
        suspectsOf(context, analysis),
      );
  const all = [...choices, ...(context.loss ? laterLosses(analysis, context.loss) : [])];
  const text = new EventText(analysis, new Set(all.map(({ event }) => event)));
  const steps = all.map((choice): Draft => ({
    at: events.at(choice.event),
    kind: events.changesRole(choice.event) ? 'phase' : 'event',
    ...text.of(choice),
    node: events.node(choice.event),
    row: choice.event,
    ...events.endOf(choice.event),
  }));
  const tied = choices.filter(({ event }) => (relevance.of[event] as number) >= TIE.shared);
  const closest = tied.length > 0 ? tied : choices;
  const siteOf = ({ event }: Choice): Site => ({
    at: events.at(event),
    nodes: [events.node(event), events.peer(event)],
  });
  const last = showsOnsets ? lastEventOf(analysis, choices, context.until) : lastEventOf(analysis, closest, Infinity);
  // A missed deadline is about a node that the check read, wherever the last event was.
  const watched = context.verdict?.kind === 'eventually' ? focus.reads.at(-1)?.node : undefined;
  return {
    steps,
    lastEvent: last && watched !== undefined ? { ...last, node: watched } : last,
    sites: closest.map(siteOf),
    values: valuesRead(analysis, readsAtViolation(context, events)),
    handlers: handlersOf(context, analysis, choices),
    quorums: quorumsOf(events, showsOnsets ? [] : described),
  };
}

function handlersOf(context: StepContext, analysis: Analysis, choices: readonly Suspect[]): Handlers {
  const { events } = analysis;
  const shown = choices.map(({ event }) => event);
  const likely = choices.some(({ isCulprit }) => isCulprit) ? undefined : likelyCulprit(context, analysis, shown);
  const hasCode = ({ event }: Suspect): boolean =>
    events.isCustom(event) &&
    events.kind(event) !== 'drop' &&
    (events.kind(event) !== 'boot' || events.trace.loadings?.[event] !== undefined);
  return new Map(
    choices.filter(hasCode).map(({ event, send, field, isCulprit = event === likely }) => [
      event,
      {
        ...(send && { send }),
        field: field ?? (notableChanges(analysis, event)[0] ?? events.changesOf(event)[0])?.path[0],
        isCulprit,
      },
    ]),
  );
}

/** A suspect gets a step of its own, even if it was folded into another. */
function withSuspects(choices: readonly Choice[], suspects: readonly Suspect[]): readonly Suspect[] {
  const isOther = (event: number): boolean => suspects.every((suspect) => suspect.event !== event);
  const others = choices
    .filter(({ event }) => isOther(event))
    .map((one) => ({ ...one, repeats: one.repeats.filter(isOther) }));
  return [...others, ...suspects].toSorted((a, b) => a.event - b.event);
}

/** Returns the events that are shown whatever their scores. */
function requiredEvents(context: StepContext, analysis: Analysis, { showsOnsets, faultAt = 0 }: Inquiry): Choice[] {
  const { verdict, decisiveAt, result, until } = context;
  const { events, relevance } = analysis;
  if (verdict === undefined) return [];
  if (showsOnsets)
    return [peerDecisions(events, faultAt), longestDelay(analysis), surgingSentence(analysis, faultAt)].flat();
  const isShown = (event: number): boolean => canShow(analysis, event);
  const changesState = (event: number): boolean => events.changesOf(event).length > 0 || events.has(event, 'write');
  const past = causalPast(events.trace, pastEnds(events.trace, verdict, until));
  const changes = events.all.filter(
    (event) => past[event] === 1 && changesState(event) && !events.isOfFirstBoot(event),
  );
  const handled = events.all.filter(
    (event) => past[event] === 1 && events.isCustom(event) && !events.isOfFirstBoot(event) && isShown(event),
  );
  const decisive = events.all.filter((event) => events.at(event) === decisiveAt && !events.isOnClient(event));
  const isStuck = verdict.kind === 'eventually';
  const violation = events.eventOf[relevance.focus.row] as number;
  // A model can describe an effect before the event that completes it.
  const isEffect = (event: number): boolean =>
    events.node(event) === events.node(violation) &&
    events.originOf(event) === events.originOf(violation) &&
    events.sentencesOf(event).length > 0;
  const effect =
    isShown(violation) && changesState(violation) ? violation : events.between(0, violation + 1).findLast(isEffect);
  const single = [
    ...(changes.length <= SMALL_PAST ? changes : []),
    ...(handled.length <= TINY_PAST ? handled : []),
    ...events
      .between(0, relevance.focus.last + 1)
      .filter((event) => keptLines(analysis, event).length > 0)
      .slice(-1),
    ...(isStuck || effect === undefined ? [] : [effect]),
    ...(decisive.some((event) => events.kind(event) === 'fault-begin') ? [] : decisive.filter(isShown).slice(0, 1)),
  ].map(alone);
  const loops = isStuck ? repeatedExchanges(analysis, faultAt, result.healedAt ?? faultAt, isShown) : [];
  const awaited = isStuck ? [...lastProgress(analysis), ...(loops.length > 0 ? [] : awaitedMessage(analysis))] : [];
  return [...loops, ...awaited, ...single].filter(({ event }) => isShown(event));
}

const wordsOf = (sentence = ''): string[] => sentence.split(/[\s,:;']+/);

const isBrokenAtOnce = (verdict: StepContext['verdict']): boolean =>
  verdict?.kind === 'always' && verdict.witness?.isFinalState !== true;

/** Returns what the check read. If its message names the id of an entry in a table, it has only passed over the others. */
function readsOf({ verdict }: StepContext, { trace }: Events): readonly StateRead[] {
  const reads = trace.checkReads?.find(({ check }) => check === verdict?.check)?.reads ?? [];
  const ids: readonly unknown[] = wordsOf(verdict?.witness?.sentence).filter((word) => /\d/.test(word));
  const isId = (key: unknown): boolean => ids.includes(key);
  const tables = new Set(reads.flatMap(({ path }) => (path.slice(1).some(isId) ? path[0] : [])));
  return reads.filter(({ path }) => !tables.has(path[0]) || path.some(isId));
}

/** An invariant is read in the violating event, and a later event of the same instant can change that state again. */
function readsAtViolation(context: StepContext, events: Events): readonly StateRead[] {
  const { verdict, until } = context;
  const reads = readsOf(context, events);
  if (isBrokenAtOnce(verdict)) return reads.filter(({ node }) => !events.isOfDesign(events.phaseRows(node)[0] ?? 0));
  return reads.flatMap((read) => rewound(events, read, until));
}

/** A liveness check reads the final state. Returns the read with its value at the time `at`, if that is known. */
function rewound(events: Events, read: StateRead, at: Micros): StateRead[] {
  if (events.isOfDesign(events.phaseRows(read.node)[0] ?? 0)) return [];
  for (const event of events.between(countAtMost(events.trace.at, at), Infinity)) {
    const change =
      events.node(event) === read.node && events.changesOf(event).find(({ path }) => overlaps(path, read.path));
    if (!change) continue;
    const isExact = read.size === undefined && !change.isItem && change.path.length === read.path.length;
    return isExact ? [{ ...read, value: change.before }] : [];
  }
  return [read];
}

/** Collects what the check used: its operations, the state that it read, and the values that it names. */
function focusOf(
  context: StepContext,
  events: Events,
  { witness, showsOnsets, latest }: Inquiry,
  described: readonly Draft[],
): { readonly subjects: Subjects; readonly focus: Focus } {
  const { result, verdict, acknowledged, until } = context;
  const { trace } = events;
  const reads = readsOf(context, events);
  const operations = acknowledged === undefined ? witnessOperations(verdict, result.operations) : [acknowledged];
  // Of many requests that exceed a limit together, the last is no more to blame than the others.
  const isCollective = !showsOnsets && operations.length > MAX_CITED && verdict?.witness?.edges === undefined;
  const cited = isCollective ? [] : described.flatMap(({ operation }) => result.operations[operation ?? -1] ?? []);
  // The values of the first slow request say nothing about overload.
  const clues = showsOnsets ? { sentence: '', cited: [] } : { sentence: verdict?.witness?.sentence ?? '', cited };
  const row = witness?.violation.row ?? 0;
  const searched = countAtMost(trace.at, latest);
  const violation = events.eventOf[row] as number;
  const subjects = new Subjects(events, { ...clues, operations: result.operations, violation, last: searched });
  // Only a value or an open operation can be followed past the time of the violation.
  const settled = Math.min(latest, Math.max(until, ...cited.map(({ completedAt }) => completedAt)));
  const last = showsOnsets || subjects.hasValues ? searched : countAtMost(trace.at, settled);
  const focus: Focus = {
    row: isCollective ? 0 : row,
    // Later events of the same instant cannot have broken an invariant.
    last: isBrokenAtOnce(verdict) && row > 0 && reads.length > 0 ? (events.rowsOf(row).at(-1) as number) : last,
    cited,
    operations,
    reads: verdict?.kind === 'eventually' ? readsOfLaggard(reads, result.faults) : reads,
    named: new Set([...(verdict?.witness?.nodes ?? []), ...wordsOf(clues.sentence)]),
  };
  return { subjects, focus };
}

/** Returns the last of the steps' events that has a value of the violation, or else the last up to `until`, or else the first. */
function lastEventOf(
  { events, subjects }: Analysis,
  choices: readonly Choice[],
  until: Micros,
): EventSteps['lastEvent'] {
  const withValues = choices.filter(
    ({ event }) => subjects.valuesAt(event) !== 0 || subjects.rankOf(events.sentencesOf(event)) === 2,
  );
  const rows = (withValues.length > 0 ? withValues : choices)
    .flatMap(({ event, repeats }) => (until < Infinity ? [event, ...repeats] : [event]))
    .sort((a, b) => a - b);
  const row = rows.findLast((one) => events.at(one) <= until) ?? rows[0];
  return row === undefined ? undefined : { at: events.at(row), row, ...events.endOf(row), node: events.node(row) };
}

function quorumsOf(events: Events, steps: readonly Draft[]): ReadonlyMap<number, string> {
  const quorums = new Map<number, string>();
  for (const { operation, row } of steps) {
    const quorum = operation !== undefined && events.kind(row) === 'complete' ? quorumOf(events, row) : undefined;
    if (operation === undefined || quorum === undefined || quorum.silent.length === 0) continue;
    // The node that gathers the responses need not be the client, or the server that responds to it.
    const coordinator = events.node(quorum.replies[0] as number);
    const subject = coordinator === events.node(row) ? '' : `${coordinator} got `;
    const peers = [...new Set(quorum.replies.map((reply) => events.peer(reply)))].toSorted();
    quorums.set(operation, `, after ${subject}a response from ${listed(peers)} but none from ${listed(quorum.silent)}`);
  }
  return quorums;
}

/** Without a fault, overload can follow a change such as a deployment. */
function firstRoleChange(events: Events): Micros {
  const change = events.all.find((event) => !events.isStartUp(event) && events.changesRole(event));
  return change === undefined ? Infinity : events.at(change);
}

/**
 * Flags the events that may be shown. For an invariant, they are in the causal past of what it read. Other checks can
 * fail because an event had no effect. Of programs and of runs that held, only changes of role are shown.
 */
function eligibleEvents(context: StepContext, { events, relevance }: Analysis): Uint8Array {
  const { verdict } = context;
  const isOpenEnded = verdict?.kind !== 'always' || relevance.anchors.length === 0;
  const eligible = isOpenEnded
    ? new Uint8Array(events.eventOf.length).fill(1)
    : causalPast(events.trace, [...relevance.anchors, ...pastEnds(events.trace, verdict, context.until)]);
  // A check of a rate names its window. Routine events outside it do not count.
  const from = context.verdict?.witness?.since ?? 0;
  for (const event of events.between(0, events.reader.firstAt(from)))
    if (troubleOf(events, event) === 0) eligible[event] = 0;
  const programs = programNodes(context);
  if (programs.size === 0 && context.verdict !== undefined) return eligible;
  for (const event of events.all) if (!events.changesRole(event)) eligible[event] = 0;
  return eligible;
}

/** Formats the values that changed last. Nodes with the same value are counted if there are many. */
function valuesRead({ relevance }: Analysis, reads: readonly StateRead[]): string[] {
  const isInside = (inner: StateRead, outer: StateRead): boolean =>
    inner.node === outer.node &&
    inner.path.length > outer.path.length &&
    outer.path.every((key, i) => key === inner.path[i]);
  const known = reads.filter(
    (read) => read.value !== undefined || (read.size !== undefined && !reads.some((other) => isInside(other, read))),
  );
  const describe = ({ path, value, size }: StateRead): string =>
    size === undefined
      ? `${pathText(path)} = ${compactValue(value, 0, () => 0)}`
      : `${pathText(path)} has ${counted(size, 'item')}`;
  const values = [...Map.groupBy(known, describe)].flatMap(([text, same]) => {
    const writers = same.slice(-MAX_VALUES).map(({ node, path }) => relevance.writers.ofElement(node, path));
    if (same.length > MAX_VALUES) return [{ text: `${text} on ${same.length} nodes`, writer: Infinity }];
    return same.map(({ node }, i) => ({ text: `${node}.${text}`, writer: writers[i] as number }));
  });
  const latest = values
    .filter(({ writer }) => writer > 0)
    .toReversed()
    .toSorted((a, b) => b.writer - a.writer || 0)
    .slice(0, MAX_VALUES);
  return values.filter((value) => latest.includes(value)).map(({ text }) => text);
}
