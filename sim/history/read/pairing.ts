/** Pairs the invocations and completions of a recorded history, and refuses what cannot be one. */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/json.ts';
import { NEVER } from '../../base/time.ts';
import type { Operation } from '../operation.ts';
import { withClients } from './anonymous-events.ts';
import { withInvocations } from './completions-only.ts';
import { ordered } from './event-order.ts';
import { microsOf, numbered, type Instant } from './instants.ts';
import { keyNotes, withKeys } from './keyed-values.ts';
import { NEMESIS, placeOf, type RecordedEvent, type RecordedHistory } from './recorded.ts';
import { concurrent, invokedEarlier } from './relaxed-order.ts';

/** What an operation returned, by what its two events say. */
export type Answer = (invocation: RecordedEvent, completion: RecordedEvent) => unknown;

interface Pair {
  readonly invocation: RecordedEvent;
  readonly invoked: number;
  completion?: RecordedEvent;
  completed?: number;
}

/** Collects operations from events in the order of the text; from a text whose clock runs backwards, in that of their instants. */
export class Pairing {
  private readonly name: string;
  private readonly answer: Answer;
  private readonly events: RecordedEvent[] = [];

  /** `name`: the file's, for errors. */
  constructor(name: string, answer: Answer = (_invocation, { value }) => value) {
    this.name = name;
    this.answer = answer;
  }

  add(event: RecordedEvent): void {
    this.events.push(event);
  }

  /** `isOneLog`: a single process logged all events as they happened, so the order of the lines needs no note. */
  end(isOneLog = false): RecordedHistory {
    const bystanders = bystandersAmong(this.events);
    const own = bystanders.size === 0 ? this.events : this.events.filter(({ client }) => !bystanders.has(client));
    if (own.length === 0) throw new ConfigError(this.name, '', 'at least one operation');
    const { events, isSorted } = ordered(own, this.name);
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
        ...(isSorted ? ['the lines are not in the order of their instants: the instants count'] : []),
        ...(events.some(({ isVague }) => isVague)
          ? ['some events have a time that is neither a number nor a date: the order of the lines counts']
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

  /** Lines of several logs say nothing about what came first at one instant. */
  private byInstant(pairs: readonly Pair[]): Operation[] {
    const numbers = numbered(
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

/** Without instants, only the lines say what one client did before another: which is nothing, where logs were put one after another. */
function timelessNotes(events: readonly RecordedEvent[]): readonly string[] {
  const clients = new Set(events.map(({ client }) => client));
  if (clients.size < 2 || events.some(({ at, isVague }) => at !== undefined || isVague === true)) return [];
  const blocks = events.filter(({ client }, i) => client !== events[i - 1]?.client).length;
  const assumed = 'no line has a time: what stands earlier is taken to have happened earlier, also between clients';
  const isJoined = blocks === clients.size && events.length > 2 * clients.size;
  return [
    isJoined ? `${assumed}. If these are the clients’ own logs, one after another, give each line its time` : assumed,
  ];
}

/** The nemesis, and named processes that only ever say `info`, inject faults: they have no operations. */
function bystandersAmong(events: readonly RecordedEvent[]): ReadonlySet<string> {
  const candidates = new Set<string>();
  for (const { client, isNamed, type } of events) if (isNamed === true && type === 'info') candidates.add(client);
  if (candidates.size > 0) for (const { client, type } of events) if (type !== 'info') candidates.delete(client);
  return events.some(({ client }) => client === NEMESIS) ? candidates.add(NEMESIS) : candidates;
}

/** Operations in order of invocation. */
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
        throw new ConfigError(placeOf(name, line), f, `${known()} first: one operation of a client at a time`);
      const pair = { invocation: event, invoked: sequence };
      open.set(client, pair);
      pairs.push(pair);
    } else {
      if (other === undefined || (f !== '' && other.invocation.f !== f))
        throw new ConfigError(placeOf(name, line), f, other === undefined ? 'an invocation of it before' : known());
      open.delete(client);
      [other.completion, other.completed] = [event, sequence];
    }
  }
  return pairs;
}

/** The output in formats that have one value for both: the completion repeats the input, unless it has something to say. */
export function outputOf(input: unknown, value: unknown): unknown {
  return value !== undefined && canonicalJson(input) === canonicalJson(value) ? undefined : value;
}
