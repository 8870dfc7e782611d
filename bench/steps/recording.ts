/** The queries with which a case finds its required events. They have no access to the steps. */
import { leadingVerdict } from '../../explain/facts/headline.ts';
import type { Operation, RunResult, Witness } from '../../sim/index.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import { eventsOf, type Event, type Row } from './events.ts';

/** Stands for a symptom step on a node, such as a growing queue. */
export interface Symptom {
  readonly symptomOn: string;
}

/** Returns the acceptable events for each requirement. Any one of them meets it. */
export type Case = (run: Recording) => Readonly<Record<string, readonly (Event | Symptom | undefined)[]>>;
export type Cases = Readonly<Record<string, Case>>;

/** An event must match every field. */
export interface Query {
  readonly node?: string;
  readonly kind?: string;
  /** The name of a message that the event receives, sends or drops. */
  readonly receives?: string;
  readonly sends?: string;
  readonly drops?: string;
  /** Scalar fields of that message, at any depth. */
  readonly with?: Readonly<Record<string, unknown>>;
  /** The other node of that message. */
  readonly peer?: string;
  /** A dotted path at or below which the state changes, and the new value or item. */
  readonly changes?: string;
  readonly to?: unknown;
  /** The name of a file. */
  readonly writes?: string;
  /** Both bounds are exclusive. */
  readonly after?: Event;
  readonly before?: Event;
  readonly where?: (event: Event) => boolean;
}

export const changesAt = ({ changes }: Event, path: string): StateChange[] =>
  changes.filter((change) => `${change.path.join('.')}.`.startsWith(`${path}.`));

export const numberAfter = (event: Event, path: string): number => Number(changesAt(event, path).at(-1)?.after);
export const numberBefore = (event: Event, path: string): number => Number(changesAt(event, path)[0]?.before);

/** Returns a top-level field of a row's message. */
export const fieldOf = <T = number>({ detail }: Row, name: string): T => JSON.parse(detail)[name] as T;

export const sentBy = ({ rows }: Event, message: string): Row =>
  rows.find(({ kind, label }) => kind === 'send' && label === message)!;

/** Returns the sending of a message and its delivery or drop. */
export const bothEnds = (event: Event): (Event | undefined)[] => [event.sender, event];

function hasMessage({ rows }: Event, kind: string, label: string | undefined, query: Query): boolean {
  if (label === undefined) return true;
  const hasFields = ({ detail }: Row): boolean =>
    Object.entries(query.with ?? {}).every(([name, value]) =>
      [',', '}'].some((end) => detail.includes(`"${name}":${JSON.stringify(value)}${end}`)),
    );
  return rows.some(
    (row) => row.kind === kind && row.label === label && row.peer === (query.peer ?? row.peer) && hasFields(row),
  );
}

function matches(event: Event, query: Query): boolean {
  const { node = event.node, kind = event.kind, changes, to, writes, after, before, where } = query;
  if (event.node !== node || event.kind !== kind) return false;
  if (event.row <= (after?.row ?? 0) || event.row >= (before?.row ?? Infinity)) return false;
  return (
    hasMessage(event, 'deliver', query.receives, query) &&
    hasMessage(event, 'send', query.sends, query) &&
    hasMessage(event, 'drop', query.drops, query) &&
    (changes === undefined || changesAt(event, changes).some((change) => to === undefined || change.after === to)) &&
    (writes === undefined || event.rows.some((row) => row.kind === 'write' && row.label === writes)) &&
    (where?.(event) ?? true)
  );
}

function found(event: Event | undefined, query: Query): Event {
  if (event !== undefined) return event;
  throw new Error(
    `no event matches ${JSON.stringify({ ...query, after: query.after?.row, before: query.before?.row })}`,
  );
}

export class Recording {
  /** The witness of the leading verdict, and its operations. */
  readonly witness: Witness;
  readonly operations: readonly Operation[];
  /** If an invariant is violated, these end at the time of the violation. */
  private readonly events: readonly Event[];

  constructor(result: RunResult) {
    const { witness, kind } = leadingVerdict(result) ?? {};
    if (witness === undefined || result.trace === undefined) throw new Error('the run has no witness or no trace');
    this.witness = witness;
    this.operations = witness.operations.map((id) => result.operations[id]!);
    this.events = eventsOf(result.trace).filter(({ at }) => kind !== 'always' || at <= witness.at);
  }

  all(query: Query): Event[] {
    return this.events.filter((event) => matches(event, query));
  }

  first(query: Query): Event {
    return found(this.all(query)[0], query);
  }

  last(query: Query): Event {
    return found(this.all(query).at(-1), query);
  }

  /** Returns a part of the witness's sentence, which is all that a custom check reports. */
  quote(pattern: RegExp): string {
    const part = pattern.exec(this.witness.sentence)?.[1];
    if (part === undefined) throw new Error(`${pattern} does not match the witness: ${this.witness.sentence}`);
    return part;
  }

  eventOf({ id }: Operation, kind: 'invoke' | 'complete'): Event {
    return this.first({
      where: ({ rows }) => rows.some((row) => row.kind === kind && row.detail.startsWith(`#${id} `)),
    });
  }

  /** Returns the event that sent the response to an operation. */
  responseTo(operation: Operation): Event {
    return this.eventOf(operation, 'complete').sender!;
  }

  /** Returns the event and the deliveries of its messages with this name. */
  withDeliveries(event: Event, message: string): Event[] {
    return [event, ...this.all({ receives: message, where: ({ sender }) => sender === event })];
  }
}
