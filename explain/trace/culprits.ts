/** The rules that find the event whose code is most likely wrong. The terminal shows that code, and the HTML report opens on it. */
import { isObject } from '../../sim/base/objects.ts';
import { isSameData } from '../../sim/base/values/same-data.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { clientText } from '../../sim/history/client-groups.ts';
import { isRead } from '../base/operation-text.ts';
import { possessive } from '../base/possessive.ts';
import type { StepContext } from './context.ts';
import { listed } from './event-text.ts';
import type { Analysis } from './interest.ts';
import type { Choice } from './selection.ts';

/** Says which line of its event a step cites. */
export interface Handler {
  /** The row of a message that the event has not awaited, if the line is that of its sending. */
  readonly send?: number;
  /** The top-level field of the state that matters most. */
  readonly field?: unknown;
  readonly isCulprit?: boolean;
}

export type Suspect = Choice & Handler;

/**
 * Finds messages with a value of the violation that an operation has sent and not awaited, and that are lost or still in
 * flight at the time `neededAt`. The stragglers of a quorum do not count, because their sender has heard from their peers.
 */
function unawaitedWork({ events, subjects }: Analysis, operation: Operation, neededAt: number): Suspect[] {
  const invoked = events.reader.operation(operation.id, 'invoke');
  const completed = events.reader.operation(operation.id, 'complete');
  if (invoked === 0 || completed === 0 || operation.outcome !== 'ok') return [];
  const rows = Array.from({ length: completed - invoked }, (_, i) => invoked + i).filter(
    (row) => events.origin[row] === invoked && events.isCustom(row) && !events.isOfDesign(row),
  );
  const sends = rows.filter((row) => events.kind(row) === 'send' && !events.isResponse(row));
  const isAnswered = (send: number): boolean =>
    rows.some(
      (row) =>
        events.kind(row) === 'deliver' &&
        events.node(row) === events.node(send) &&
        events.peer(row) === events.peer(send) &&
        events.sending(row) > (events.fate[send] || Infinity),
    );
  const isMissing = (send: number): boolean => {
    const fate = events.fate[send] as number;
    const isLate = fate > completed && events.at(fate) > neededAt;
    return subjects.valuesAt(send) !== 0 && (fate === 0 || events.kind(fate) === 'drop' || isLate);
  };
  const groups = [...Map.groupBy(sends, (row) => `${events.node(row)} ${events.label(row)}`).values()];
  const missing = groups.findLast((group) => !group.some(isAnswered) && group.some(isMissing))?.filter(isMissing);
  if (missing?.[0] === undefined) return [];
  const [send] = missing;
  const peers = listed([...new Set(missing.map((row) => events.peer(row)))]);
  const message = `\`${events.label(send)}\``;
  const remark = `${possessive(clientText(operation))} ${operation.f} returns before this ${message} has reached ${peers}`;
  return [{ event: events.eventOf[send] as number, repeats: [], remark, send, isCulprit: true }];
}

const contains = (value: unknown, part: unknown): boolean =>
  isSameData(value, part) || (isObject(value) && Object.values(value).some((inner) => contains(inner, part)));

/** Returns the last event before the violation in which a node put a value into its state or its storage, or 0. */
function lastWriter({ events, relevance }: Analysis, node: string, value: unknown): number {
  const { row } = relevance.focus;
  const inState = relevance.writers.lastWhere(node, row, ({ after }) => contains(after, value));
  const stores = (one: number): boolean =>
    events.kind(one) === 'write' && contains(JSON.parse(events.trace.detail[one] ?? '{}')?.value, value);
  return (
    inState ||
    (events.between(0, row).findLast((one) => events.node(one) === node && events.rowsOf(one).some(stores)) ?? 0)
  );
}

/**
 * Finds the event that stored the value of a wrong read after a newer write had begun, on a node that handled the read. The
 * last visit of that write to the node comes with it, because it is too early to remove the value. If another operation has
 * asked the node to store the value, its sender is the culprit.
 */
function staleWrite(analysis: Analysis, read: Operation, others: readonly Operation[]): Suspect[] {
  const { events, relevance } = analysis;
  const invoked = events.reader.operation(read.id, 'invoke');
  const handling = events.between(invoked, relevance.focus.row).filter((event) => events.originOf(event) === invoked);
  const nodes = new Set(handling.filter((event) => events.isCustom(event)).map((event) => events.node(event)));
  const writer = Math.max(0, ...[...nodes].map((node) => lastWriter(analysis, node, read.output)));
  const isNewer = ({ input, invokedAt }: Operation): boolean =>
    !isSameData(input, read.output) && invokedAt <= events.at(writer);
  const own = others.find(({ input }) => isSameData(input, read.output));
  const newer = others.findLast((one) => !isRead(one) && isNewer(one) && one.invokedAt > (own?.invokedAt ?? -1));
  if (writer === 0 || newer === undefined || events.isOfDesign(writer) || events.kind(writer) === 'boot') return [];
  const request = events.handler[events.rowsOf(writer).at(-1) as number] as number;
  const isAsked =
    events.kind(request) === 'deliver' && !events.isResponse(request) && contains(events.data(request), read.output);
  if (isAsked && own !== undefined && events.originOf(writer) !== events.reader.operation(own.id, 'invoke')) {
    const sender = events.eventOf[events.sending(request)] as number;
    if (events.isCustom(sender))
      return [
        { event: sender, repeats: [], isCulprit: true },
        { event: writer, repeats: [] },
      ];
  }
  const field = events.changesOf(writer).find(({ after }) => contains(after, read.output))?.path[0];
  const origin = events.reader.operation(newer.id, 'invoke');
  const visit = events
    .between(origin, writer)
    .findLast((event) => events.node(event) === events.node(writer) && events.originOf(event) === origin);
  const culprit = { event: writer, repeats: [], field, isCulprit: true };
  if (visit === undefined) return [culprit];
  const isIdle = field !== undefined && !events.changesOf(visit).some(({ path }) => path[0] === field);
  return [{ event: visit, repeats: [], ...(isIdle && { field, remark: `${field} does not change` }) }, culprit];
}

/** Returns the event in which a user's server has acknowledged an operation, if that event changes its state. */
function acknowledgement({ events }: Analysis, { id }: Operation): Suspect[] {
  const completion = events.eventOf[events.reader.operation(id, 'complete')] as number;
  const event = events.kind(completion) === 'deliver' ? (events.eventOf[events.sending(completion)] as number) : 0;
  const isOwn = event > 0 && events.isCustom(event) && !events.isOfDesign(event);
  return isOwn && events.changesOf(event).length > 0 ? [{ event, repeats: [] }] : [];
}

/**
 * Without a better suspect, returns the event among the steps in which a fault has changed a node: a write that its crash has
 * lost, a duplicate, or a restart that changes a value. Otherwise it is the acknowledgement of a write whose loss is undated.
 */
export function likelyCulprit(
  { acknowledged, loss }: StepContext,
  analysis: Analysis,
  shown: readonly number[],
): number | undefined {
  const { events } = analysis;
  const own = shown.filter((event) => events.isCustom(event) && !events.isOnClient(event));
  const losesWrite = (event: number): boolean =>
    events.has(event, 'write') && events.has(event, 'send') && events.kind(events.nextSyncOrCrash(event)) === 'crash';
  const isDuplicate = (event: number): boolean => events.isDuplicate(event) && events.changesOf(event).length > 0;
  const resetsValue = (event: number): boolean =>
    events.kind(event) === 'boot' &&
    events.changesOf(event).some(({ before, after }) => before !== undefined && after !== undefined);
  const [early] = acknowledged && loss === undefined ? acknowledgement(analysis, acknowledged) : [];
  return own.findLast(losesWrite) ?? own.findLast(isDuplicate) ?? own.findLast(resetsValue) ?? early?.event;
}

export function suspectsOf({ acknowledged, until }: StepContext, analysis: Analysis): Suspect[] {
  const { events, relevance } = analysis;
  const { cited, row } = relevance.focus;
  const wrong = cited.find(({ id }) => events.reader.operation(id, 'complete') === row);
  const others = cited.filter((one) => one !== wrong).toSorted((a, b) => a.invokedAt - b.invokedAt);
  const returned = acknowledged ? [acknowledged] : others.filter(({ completedAt }) => completedAt <= until);
  const inFlight = returned.flatMap((one) => unawaitedWork(analysis, one, wrong?.invokedAt ?? until));
  if (inFlight.length > 0) return inFlight.slice(-1);
  if (acknowledged !== undefined) return acknowledgement(analysis, acknowledged);
  const isStale = wrong?.outcome === 'ok' && isRead(wrong) && wrong.output !== undefined;
  return isStale ? staleWrite(analysis, wrong, others) : [];
}
