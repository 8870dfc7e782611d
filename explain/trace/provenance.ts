/** Follows the values of a violation back through the messages and the writes that carried them. */
import { isObject } from '../../sim/base/objects.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import type { Events } from './events.ts';
import type { Analysis } from './interest.ts';
import { quorumAt, quorumOf } from './quorum.ts';

/** The number of rows of a flow that are searched, and the number of hops of a value. */
const MAX_ROWS = 400;
const MAX_HOPS = 40;

export interface Provenance {
  /** The events that decided on a value, mostly among different replies. The latest comes first. */
  readonly decisions: Set<number>;
  /** The events that created a value, or stored the copy that was passed on. */
  readonly carriers: Set<number>;
}

/** Returns the events of a row's flow, from its own back to the start of the flow or of its operation. */
function flowOf(events: Events, last: number): number[] {
  const flow = new Set<number>();
  for (let row = last, count = 0; row > 0 && count < MAX_ROWS; row = events.previous(row), count++) {
    if (events.kind(row) === 'invoke' || events.node(row) !== events.node(last)) break;
    flow.add(events.eventOf[row] as number);
  }
  return [...flow];
}

/** `ends` are the rows at which the check saw the values. */
export function provenanceOf(analysis: Analysis, ends: readonly number[]): Provenance {
  const { events, subjects } = analysis;
  const found: Provenance = { decisions: new Set(), carriers: new Set() };
  for (const end of ends.filter((row) => row > 0)) {
    const event = events.eventOf[end] as number;
    const values = subjects.valuesAt(event);
    const start = events.rowsOf(event).find((row) => row >= end && events.previous(row) > 0) ?? end;
    for (let value = 1; value <= values; value <<= 1)
      for (let row = values & value ? start : 0, hops = 0; row > 0 && hops < MAX_HOPS; hops++)
        row = hop(analysis, row, value, found);
    const causes = events.reader.causes(end).filter((row) => events.origin[row] === events.origin[end]);
    const quorums = causes.map((row) => quorumAt(events, row));
    // A wrong response can also be the lack of a value.
    const divided = causes.find((_, i) => quorums[i]?.isDivided);
    // A node that acts on a repeated reply has probably counted that peer twice.
    const miscounted = causes.find((row, i) => quorums[i]?.repeated.includes(row));
    for (const decision of [divided, miscounted]) if (decision !== undefined) found.decisions.add(decision);
    for (const change of events.changesOf(event))
      if (analysis.relevance.isRead(event, change)) followRead(analysis, event, change, found);
  }
  return found;
}

/** Follows a change that the check read, whose value the check need not name. */
function followRead({ events, relevance }: Analysis, event: number, { path }: StateChange, found: Provenance): void {
  const data = events.kind(event) === 'deliver' ? events.data(event) : undefined;
  // A field that is copied from a message was decided by its sender.
  const isCopied = isObject(data) && String(path[0]) in data;
  const source = isCopied ? relevance.writers.last(events.peer(event), path, events.sending(event)) : 0;
  // A response can contradict the one that was stored before it.
  const earlier = events.isResponse(event) ? relevance.writers.last(events.node(event), path, event) : 0;
  const decision = source || (earlier > 0 && quorumOf(events, earlier)?.replies.at(-1));
  if (decision) found.decisions.add(decision);
}

/** Returns the row from which `row` has the value with this bit, or 0 if the value was created there. */
function hop({ events, subjects, relevance }: Analysis, row: number, value: number, found: Provenance): number {
  const has = (one: number): boolean => ((subjects.inRow[one] as number) & value) !== 0;
  // The event that resumes a flow can have no row of that flow.
  const flow = [
    ...new Set([
      ...flowOf(events, row),
      ...(events.isResponse(row) && events.kind(row) === 'deliver' ? flowOf(events, events.requestOf(row)) : []),
    ]),
  ];
  for (const event of flow) {
    const quorum = quorumAt(events, event);
    const carrier = (quorum?.replies ?? [event]).find((one) => events.kind(one) === 'deliver' && has(one));
    if (carrier === undefined) continue;
    if (quorum?.isDivided) found.decisions.add(event);
    return events.sending(carrier);
  }
  const stores = (change: StateChange): boolean => {
    const path = change.before === undefined ? change.path : change.path.slice(-1);
    return change.after !== undefined && (subjects.inChange({ ...change, path, before: undefined }) & value) !== 0;
  };
  const writer = relevance.writers.lastWhere(events.node(row), events.eventOf[row] as number, stores);
  const creator = flow.findLast((event) => events.rowsOf(event).some((one) => events.kind(one) === 'send' && has(one)));
  if (writer > 0 && (creator === undefined || writer < creator)) {
    found.carriers.add(writer);
    found.carriers.add(events.eventOf[row] as number);
    return events.rowsOf(writer).at(-1) as number;
  }
  if (creator !== undefined && !events.isOnClient(creator)) found.carriers.add(creator);
  const decision = flow.find((event) => event <= (creator ?? row) && quorumAt(events, event)?.isDivided);
  if (decision !== undefined) found.decisions.add(decision);
  return 0;
}

/** Returns the scalars of a value with the names of their fields. A list stands for its last item. */
function scalarsOf(value: unknown, field: unknown): (readonly [unknown, unknown])[] {
  if (Array.isArray(value)) return scalarsOf(value.at(-1), field);
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, item]) => scalarsOf(item, key));
  return value ? [[field, value]] : [];
}

/** Returns the events that wrote the values in which the winning reply of a quorum differs from the others. */
export function reasonsOf({ events, relevance }: Analysis, event: number): number[] {
  const { replies = [], winner } = quorumAt(events, event) ?? {};
  if (winner === undefined) return [];
  const isIn = (data: unknown, at: unknown, value: unknown, field?: unknown): boolean =>
    scalarsOf(data, at).some(([name, own]) => own === value && (field === undefined || name === field));
  const asked = scalarsOf(events.data(events.requestOf(winner)), '').map(([, value]) => String(value));
  const last = (test: (change: StateChange) => boolean): number =>
    relevance.writers.lastWhere(events.peer(winner), events.sending(winner), test);
  const writers = scalarsOf(events.data(winner), '')
    .filter(([field, value]) => !replies.every((reply) => isIn(events.data(reply), '', value, field)))
    .map(
      ([field, value]) =>
        last(({ path, after }) => path.some((key) => asked.includes(String(key))) && isIn(after, '', value)) ||
        last(({ path, after }) => isIn(after, path.at(-1), value, field)) ||
        last(({ after }) => isIn(after, '', value)),
    );
  return [...new Set(writers)].filter((writer) => writer > 0);
}
