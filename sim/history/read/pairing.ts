/** Pairs the invocations and completions of a recorded history, and rejects malformed histories. */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { NEVER } from '../../base/time.ts';
import type { Operation } from '../operation.ts';
import { withClients } from './anonymous-events.ts';
import { withInvocations } from './completions-only.ts';
import { orderEvents } from './event-order.ts';
import { microsOf, numberEvents, type Instant } from './instants.ts';
import { keyNotes, withKeys } from './keyed-values.ts';
import { NEMESIS, placeOf, type RecordedEvent, type RecordedHistory } from './recorded.ts';
import { concurrent, invokedEarlier } from './relaxed-order.ts';

/** Derives an operation's output from its invocation and completion. */
export type OutputReader = (invocation: RecordedEvent, completion: RecordedEvent) => unknown;

interface Pair {
  readonly invocation: RecordedEvent;
  readonly invoked: number;
  completion?: RecordedEvent;
  completed?: number;
}

/** Builds operations from events, in line order or, if the timestamps decrease, in time order. */
export class Pairing {
  private readonly name: string;
  private readonly answer: OutputReader;
  private readonly events: RecordedEvent[] = [];

  /** `name` is the file name for error messages. */
  constructor(name: string, answer: OutputReader = (_invocation, { value }) => value) {
    this.name = name;
    this.answer = answer;
  }

  add(event: RecordedEvent): void {
    this.events.push(event);
  }

  /**
   * Returns the history. `isOneLog` means that a single process logged all events as they happened, so the line order
   * needs no note.
   */
  end(isOneLog = false): RecordedHistory {
    const bystanders = bystandersAmong(this.events);
    const own = bystanders.size === 0 ? this.events : this.events.filter(({ client }) => !bystanders.has(client));
    if (own.length === 0) throw new ConfigError(this.name, '', 'at least one operation');
    const { events, isSorted } = orderEvents(own, this.name);
    const isCompletionsOnly = events.every(({ type }) => type !== 'invoke');
    const isAnonymous = events.some(({ client }) => client === '');
    const whole = isCompletionsOnly ? withInvocations(events, this.name) : events;
    const { events: named, earliest } = isAnonymous ? withClients(whole, this.name) : { events: whole };
    const keyed = withKeys(named, this.name);
    const pairs = paired(keyed, this.name);
    const operations =
      isSorted && !isCompletionsOnly ? this.byInstant(pairs) : pairs.map((pair, id) => this.operation(pair, id, pair));
    const relaxed = isCompletionsOnly ? concurrent(operations) : earliest && invokedEarlier(operations, earliest);
    return {
      operations,
      lines: pairs.map(({ invocation }) => invocation.line),
      ...(relaxed === undefined ? {} : { relaxed }),
      ...(isCompletionsOnly ? { isCompletionsOnly } : {}),
      ...(isAnonymous ? { isAnonymous } : {}),
      notes: [
        ...(isSorted ? ['the lines are not in time order: the timestamps are used'] : []),
        ...(events.some(({ isVague }) => isVague)
          ? ['some events have a time that is neither a number nor a date: the line order is used']
          : []),
        ...(isOneLog || isCompletionsOnly ? [] : timelessNotes(events)),
        ...(isCompletionsOnly
          ? ['the history has no invocations: the real-time order between clients is unknown']
          : []),
        ...(isAnonymous ? ['events without a process are paired by their content, and belong to no session'] : []),
        ...keyNotes(keyed !== named),
      ],
    };
  }

  /** Numbers events by timestamp. The line order of merged logs says nothing about events with the same timestamp. */
  private byInstant(pairs: readonly Pair[]): Operation[] {
    const numbers = numberEvents(
      pairs.map(({ invocation, completion }) => ({
        from: invocation.at as Instant,
        to: completion === undefined || completion.type === 'info' ? undefined : completion.at,
      })),
    );
    return pairs.map((pair, id) => this.operation(pair, id, numbers[id] as (typeof numbers)[number]));
  }

  private operation(
    { invocation, completion }: Pair,
    id: number,
    { invoked, completed }: { readonly invoked: number; readonly completed?: number | undefined },
  ): Operation {
    const { client, f, key, value, at } = invocation;
    const end = completion?.at;
    const isOpen = completion === undefined || completion.type === 'info';
    return {
      id,
      client,
      f,
      key,
      input: value,
      output: completion?.type === 'ok' ? this.answer(invocation, completion) : undefined,
      outcome: completion === undefined ? 'pending' : (completion.type as 'ok' | 'fail' | 'info'),
      invoked,
      completed: isOpen ? Number.MAX_SAFE_INTEGER : (completed as number),
      invokedAt: at === undefined ? invoked * 1_000 : microsOf(at),
      completedAt: completion === undefined ? NEVER : end === undefined ? (completed as number) * 1_000 : microsOf(end),
      ...(completion?.error === undefined ? {} : { error: completion.error }),
    };
  }
}

/**
 * Returns a note if there are no timestamps. The line order is then the only order between clients, and it is
 * meaningless if logs were concatenated.
 */
function timelessNotes(events: readonly RecordedEvent[]): readonly string[] {
  const clients = new Set(events.map(({ client }) => client));
  if (clients.size < 2 || events.some(({ at, isVague }) => at !== undefined || isVague === true)) return [];
  const blocks = events.filter(({ client }, i) => client !== events[i - 1]?.client).length;
  const assumed = 'no line has a timestamp: the line order is treated as real-time order, even between clients';
  const isJoined = blocks === clients.size && events.length > 2 * clients.size;
  return [
    isJoined
      ? `${assumed}. If these are separate client logs that were concatenated, add a timestamp to each line`
      : assumed,
  ];
}

/**
 * Returns the processes that inject faults and have no operations: the nemesis, and named processes that only report
 * `info`.
 */
function bystandersAmong(events: readonly RecordedEvent[]): ReadonlySet<string> {
  const candidates = new Set<string>();
  for (const { client, isNamed, type } of events) if (isNamed === true && type === 'info') candidates.add(client);
  if (candidates.size > 0) for (const { client, type } of events) if (type !== 'info') candidates.delete(client);
  return events.some(({ client }) => client === NEMESIS) ? candidates.add(NEMESIS) : candidates;
}

/** Pairs invocations with their completions, in invocation order. */
function paired(events: readonly RecordedEvent[], name: string): Pair[] {
  const pairs: Pair[] = [];
  const open = new Map<string, Pair>();
  for (const [sequence, event] of events.entries()) {
    const { client, f, type, line } = event;
    const other = open.get(client);
    const known = (): string =>
      `the completion of ${client}'s ${other?.invocation.f} of line ${other?.invocation.line}`;
    if (type === 'invoke') {
      if (other !== undefined)
        throw new ConfigError(placeOf(name, line), f, `${known()} first: a client may have only one open operation`);
      const pair = { invocation: event, invoked: sequence };
      open.set(client, pair);
      pairs.push(pair);
    } else {
      if (other === undefined || (f !== '' && other.invocation.f !== f))
        throw new ConfigError(placeOf(name, line), f, other === undefined ? 'an earlier invocation of it' : known());
      open.delete(client);
      other.completion = event;
      other.completed = sequence;
    }
  }
  return pairs;
}

/**
 * Returns the output in formats that use one field for input and output. A completion that only repeats the input has
 * no output.
 */
export function outputOf(input: unknown, value: unknown): unknown {
  return value !== undefined && canonicalJson(input) === canonicalJson(value) ? undefined : value;
}
