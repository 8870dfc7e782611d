/** The rules that follow the operation of a violation through the nodes that handled it. */
import type { Operation } from '../../sim/history/operation.ts';
import { isRead } from '../base/operation-text.ts';
import type { Loss } from '../facts/data-loss.ts';
import type { StepContext } from './context.ts';
import { formOf } from './events.ts';
import { troubleOf, type Analysis } from './interest.ts';
import { alone, canShow, type Choice } from './selection.ts';

function eventsFor({ events }: Analysis, { id }: Operation): number[] {
  const invoked = events.reader.operation(id, 'invoke');
  if (invoked === 0) return [];
  return events.between(invoked, Infinity).filter((event) => events.originOf(event) === invoked);
}

/** Returns the events in which a custom actor acknowledged a lost operation, and passed it on only afterwards. */
function earlyReplies(analysis: Analysis, lost: Operation): number[] {
  const { events } = analysis;
  const sends = (event: number, isResponse: boolean): boolean =>
    events.rowsOf(event).some((row) => events.kind(row) === 'send' && events.isResponse(row) === isResponse);
  const own = eventsFor(analysis, lost).filter((event) => events.isCustom(event) && !events.isOnClient(event));
  return own.filter(
    (event) =>
      sends(event, true) &&
      own.some((later) => later >= event && events.node(later) === events.node(event) && sends(later, false)),
  );
}

/** Returns the nodes that have handled an operation, or its value. */
function nodesOnPath(analysis: Analysis, operation: Operation): ReadonlySet<string> {
  const { events, subjects } = analysis;
  const carriers = events.all.filter((event) => ((subjects.inRow[event] as number) & ~subjects.keys) !== 0);
  return new Set([...eventsFor(analysis, operation), ...carriers].map((event) => events.node(event)));
}

/**
 * A read that finds nothing has no value to follow. Returns the event that answered it, the last one in which that node did
 * something else with the key, and the step of that request before it: a cache hit, the fill, and the read of a replica.
 */
function sourceOfAbsence(analysis: Analysis, read: Operation): number[] {
  const { events, subjects } = analysis;
  const isOfKey = (event: number): boolean => (subjects.inValue(events.sentencesOf(event)) & subjects.keys) !== 0;
  const answer = eventsFor(analysis, read).find(isOfKey);
  if (answer === undefined) return [];
  const formAt = (event: number): string => formOf(events.sentencesOf(event).join());
  const earlier = events.between(0, answer).filter(isOfKey);
  const fill = earlier.findLast((one) => events.node(one) === events.node(answer) && formAt(one) !== formAt(answer));
  if (fill === undefined) return [answer];
  const source = earlier.findLast((one) => one < fill && events.originOf(one) === events.originOf(fill));
  return [answer, fill, ...(source === undefined ? [] : [source])];
}

/**
 * The copies of other nodes do not help if the crashed node leads again without them. Returns the event in which it does,
 * and the first one in which other nodes then give up the lost value.
 */
export function laterLosses({ events, subjects }: Analysis, loss: Loss): Choice[] {
  if (events.kind(loss.row) !== 'crash') return [];
  const leading = events
    .phaseRows(loss.node)
    .find((row) => row > loss.row && events.rankOf(row, events.label(row)) === 'leading');
  if (leading === undefined) return [];
  const event = events.eventOf[leading] as number;
  const hasValue = (one: number): boolean => subjects.rankOf([events.payload(one), ...events.sentencesOf(one)]) === 2;
  const isOwn = (one: number): boolean => events.node(one) === loss.node;
  const wasCopied = events
    .between(0, loss.row)
    .some((one) => !isOwn(one) && events.sentencesOf(one).length > 0 && hasValue(one));
  if (!wasCopied || events.between(loss.row, event + 1).some((one) => isOwn(one) && hasValue(one))) return [];
  const [first, ...repeats] = events
    .between(event, Infinity)
    .filter((one) => !isOwn(one) && events.has(one, 'note') && hasValue(one));
  return [
    { event, repeats: [], remark: 'it has not fetched the lost data from any other node' },
    ...(first === undefined
      ? []
      : [{ event: first, repeats: repeats.filter((one) => events.outline(one) === events.outline(first)) }]),
  ];
}

/** Returns a test for the events that serve other requests: on nodes that the lost one never reached, or about other keys. */
function otherRequests({ result }: StepContext, analysis: Analysis, lost: Operation): (event: number) => boolean {
  const { events, subjects } = analysis;
  const nodes = nodesOnPath(analysis, lost);
  const others = new Set(result.operations.flatMap(({ key, input }) => (key === lost.key ? [] : [input])));
  const isOfOtherKey = (sentences: readonly string[]): boolean =>
    subjects.inValue(sentences) === 0 && sentences.some((one) => one.split(/[\s,;]+/).some((word) => others.has(word)));
  return (event) =>
    subjects.hasValues &&
    (isOfOtherKey(events.sentencesOf(event)) ||
      (!nodes.has(events.node(event)) && events.kind(events.originOf(event)) === 'invoke'));
}

const isEmptyRead = (operation: Operation | undefined): operation is Operation =>
  operation?.outcome === 'ok' && isRead(operation) && (operation.output ?? null) === null;

/** Returns the events on the way of a lost write or of an empty read, and routine events that only resemble them. */
export function followRequest(context: StepContext, analysis: Analysis): { required: Choice[]; bystanders: number[] } {
  const { events, relevance } = analysis;
  const { acknowledged, verdict } = context;
  const wrong = relevance.focus.cited.find(({ id }) => events.reader.operation(id, 'complete') === relevance.focus.row);
  let found: readonly number[] = [];
  let isBystander = (_event: number): boolean => false;
  if (acknowledged !== undefined) {
    found = earlyReplies(analysis, acknowledged);
    isBystander = otherRequests(context, analysis, acknowledged);
  } else if (verdict?.kind === 'history' && isEmptyRead(wrong)) {
    found = sourceOfAbsence(analysis, wrong);
    // An earlier empty read only proves the order of the values.
    isBystander = (event) => {
      const operation = relevance.operationAt(events.originOf(event));
      return found.length > 1 && operation !== wrong && isEmptyRead(operation);
    };
  }
  return {
    required: found.filter((event) => canShow(analysis, event)).map(alone),
    bystanders: events.all.filter(
      (event) => isBystander(event) && troubleOf(events, event) === 0 && !found.includes(event),
    ),
  };
}
