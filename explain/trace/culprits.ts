/** The rules that find the event whose code is most likely wrong. The terminal shows that code, and the HTML report opens on it. */
import { groupBy } from '../../sim/base/collections.ts';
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

/** Says which line of its event a step cites: that of a sending, or else that of a top-level field of the state. */
export interface Handler {
  readonly send?: number;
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
  const groups = [...groupBy(sends, (row) => `${events.node(row)} ${events.label(row)}`).values()];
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

/**
 * Finds the event that stored the value of a wrong read after a newer write had begun, on a node that handled the read. The
 * last visit of that write to the node comes with it, because it is too early to remove the value.
 */
function staleWrite({ events, relevance }: Analysis, read: Operation, others: readonly Operation[]): Suspect[] {
  const invoked = events.reader.operation(read.id, 'invoke');
  const handling = events.between(invoked, relevance.focus.row).filter((event) => events.originOf(event) === invoked);
  const writerOn = (node: string): number =>
    relevance.writers.lastWhere(node, relevance.focus.row, ({ after }) => contains(after, read.output));
  const nodes = new Set(handling.filter((event) => events.isCustom(event)).map((event) => events.node(event)));
  const writer = Math.max(0, ...[...nodes].map(writerOn));
  const isNewer = ({ input, invokedAt }: Operation): boolean =>
    !isSameData(input, read.output) && invokedAt <= events.at(writer);
  const ownAt = others.find(({ input }) => isSameData(input, read.output))?.invokedAt ?? -1;
  const newer = others.findLast((one) => !isRead(one) && isNewer(one) && one.invokedAt > ownAt);
  if (writer === 0 || newer === undefined || events.isOfDesign(writer) || events.kind(writer) === 'boot') return [];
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

export function suspectsOf({ acknowledged, until }: StepContext, analysis: Analysis): Suspect[] {
  const { events, relevance } = analysis;
  const { cited, row } = relevance.focus;
  const wrong = cited.find(({ id }) => events.reader.operation(id, 'complete') === row);
  const others = cited.filter((one) => one !== wrong).toSorted((a, b) => a.invokedAt - b.invokedAt);
  const returned = acknowledged ? [acknowledged] : others.filter(({ completedAt }) => completedAt <= until);
  const inFlight = returned.flatMap((one) => unawaitedWork(analysis, one, wrong?.invokedAt ?? until));
  if (inFlight.length > 0) return inFlight.slice(-1);
  const isStale = wrong?.outcome === 'ok' && isRead(wrong) && wrong.output !== undefined;
  return isStale ? staleWrite(analysis, wrong, others) : [];
}
