/**
 * An event store: append-only streams, and a global order of all events for subscribers.
 *
 * An append is only acknowledged and visible once it is durable, so everything that the store has returned survives a
 * crash. Appends to one stream are serialised, and each is checked against the result of the previous one.
 *
 * `numbered` selects the source of the global order. In a database table (`at-insert`), a transaction takes its
 * positions from a sequence and commits later. An event can therefore appear at a position that subscribers have
 * already passed, and aborted transactions leave permanent gaps. A log (`at-commit`) assigns positions as it writes. In
 * both cases, the events of one stream are in version order.
 *
 * Simplifications: streams are never truncated or deleted, and an append is one message.
 */
import { checkOptions, compile, copyOf, defineModel, exponential, ms, oneOf, reject } from '../../sim/internal.ts';
import type { Actor, CallError, Context, Distribution, Flow, OptionFields, Payload, Sampler } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { numberedFile } from '../storage/numbered-log.ts';
import { logSynced } from '../storage/log-file.ts';
import { checkAppend, expectedVersionError } from './expected-version.ts';
import { ASKED, type Appended, type EventStoreProtocol, type StoredEvent } from './stored-event.ts';

export interface EventStoreOptions {
  /**
   * When an event gets its global position. With `at-insert`, as with a database sequence, positions can become visible
   * out of order.
   * @defaultValue `'at-insert'`
   */
  readonly numbered?: 'at-insert' | 'at-commit';
  /**
   * The time for which a transaction stays open before it commits.
   * @defaultValue Exponential with a mean of 1 ms.
   */
  readonly open?: Distribution;
  /**
   * The role of the node.
   * @defaultValue `'store'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<EventStoreOptions> = { numbered: true, open: true, role: true };

export interface EventStoreState {
  /** The committed events, by position. */
  events: Map<number, StoredEvent>;
  streams: Map<string, StreamIndex>;
  /** The highest position of an event. */
  last: number;
  /** The next position to assign. */
  next: number;
  /** The queue of pending appends for each stream. The first one is running. */
  writers: Map<string, number[]>;
  /** The number of appends since the last start. */
  begun: number;
  /** The number of records in the log. */
  logged: number;
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  broken: boolean;
  /** Set while the log has records that a killed process had not synced. A power loss can still undo them. */
  hasUnsyncedLog?: true;
}

/** The ids and positions of a stream's events, indexed by version. */
interface StreamIndex {
  readonly ids: string[];
  readonly positions: number[];
}

/** A log record with the events of one atomic append. */
interface AppendRecord {
  /** The record's index in the log. Recovery stops at a gap. */
  readonly n: number;
  readonly events: readonly StoredEvent[];
}

type StoreContext = Context<EventStoreState>;
type AppendRequest = Payload<EventStoreProtocol, 'append'>;

const LOG = numberedFile<AppendRecord>('events');

/**
 * Creates an event store with append-only streams, expected versions, idempotent appends and a global event order.
 *
 * Counters: `appended`, `repeated`, `conflicts`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function eventStore(options: EventStoreOptions = {}): Actor<EventStoreState, EventStoreProtocol> {
  checkOptions(options, OPTIONS, 'eventStore');
  const appender = new Appender(options);
  return defineModel<EventStoreState, EventStoreProtocol>({
    role: options.role ?? 'store',
    vocabulary: { messages: { append: 'append[ to {stream}]', follow: 'poll for events' } },
    init: () => booted([]),
    recover: (disk) => booted(LOG.recovered(disk)),
    start(state, ctx) {
      if (ctx.disk.unsynced > 0) state.hasUnsyncedLog = true;
      LOG.cut(ctx.disk, state.logged);
    },
    on: {
      read(state, { stream, from = 0 }, ctx) {
        if (state.broken) throw broken(ctx);
        const positions = state.streams.get(stream)?.positions.slice(from) ?? [];
        return { events: copyOf(eventsAt(state, positions)) };
      },
    },
    flows: {
      append: (asked, ctx) => appender.append(asked, ctx),
      follow: (asked, ctx) => follow(asked, ctx),
    },
    optionalFlows: { ask: (asked, ctx) => appender.ask(asked, ctx) },
  });
}

function booted(records: readonly AppendRecord[]): EventStoreState {
  const state: EventStoreState = {
    events: new Map(),
    streams: new Map(),
    last: 0,
    next: 1,
    writers: new Map(),
    begun: 0,
    logged: records.length,
    broken: false,
  };
  for (const { events } of records) show(state, events);
  // A subscriber only sees a gap below a committed event, so continuing after the last event never reuses a known gap.
  state.next = state.last + 1;
  return state;
}

/** No subscriber or writer may rely on a recovered event before it is durable. */
function* syncRecoveredLog(ctx: StoreContext): Flow {
  if (ctx.state.hasUnsyncedLog !== true) return;
  yield* logSynced(ctx, 'broken');
  ctx.update((state) => delete state.hasUnsyncedLog);
}

function show(state: EventStoreState, events: readonly StoredEvent[]): void {
  for (const event of events) {
    const { id, stream, position } = event;
    state.events.set(position, event);
    const index = state.streams.get(stream);
    if (index === undefined) state.streams.set(stream, { ids: [id], positions: [position] });
    else {
      index.ids.push(id);
      index.positions.push(position);
    }
    state.last = Math.max(state.last, position);
  }
}

function eventsAt({ events }: EventStoreState, positions: readonly number[]): StoredEvent[] {
  const found: StoredEvent[] = [];
  for (const position of positions) {
    const event = events.get(position);
    if (event !== undefined) found.push(event);
  }
  return found;
}

/** Returns all events of a store in global order, or undefined while the store is down. Intended for checks. */
export const eventsOf = (state: EventStoreState | undefined): readonly StoredEvent[] | undefined =>
  state === undefined ? undefined : [...state.events.values()].sort((a, b) => a.position - b.position);

/** Appends events to streams. It holds only options, no state. */
class Appender {
  private readonly isNumberedEarly: boolean;
  private readonly open: Sampler;

  constructor({ numbered = 'at-insert', open = exponential({ mean: ms(1) }) }: EventStoreOptions) {
    this.isNumberedEarly = oneOf(numbered, ['at-insert', 'at-commit'], 'eventStore.numbered') === 'at-insert';
    this.open = compile(open, 'eventStore.open');
  }

  *ask(
    { op, operation = '', key = operation, value = operation }: ComponentRequest,
    ctx: StoreContext,
  ): Flow<ComponentResponse> {
    const by = ctx.self.id;
    if (op !== 'read') {
      yield* this.append({ stream: key, events: [{ id: operation, type: ASKED, data: value }] }, ctx);
      return { by };
    }
    const { state } = ctx;
    if (state.broken) throw broken(ctx);
    const events = eventsAt(state, state.streams.get(key)?.positions ?? []);
    return { by, value: events.findLast(({ type }) => type === ASKED)?.data ?? null };
  }

  *append(asked: AppendRequest, ctx: StoreContext): Flow<Appended> {
    const problem = problemOf(asked);
    if (problem !== undefined) throw reject('bad-append', problem);
    const { stream, events } = asked;
    yield* syncRecoveredLog(ctx);
    // Check the version before taking positions, so that only an append that loses a race leaves a gap.
    const known = this.storedBefore(asked, ctx);
    if (known !== undefined) return known;
    const { ticket, first } = ctx.update((state) => {
      const entry = { ticket: ++state.begun, first: state.next };
      if (this.isNumberedEarly) state.next += events.length;
      state.writers.set(stream, [...(state.writers.get(stream) ?? []), entry.ticket]);
      return entry;
    });
    const at = ctx.clock.wall;
    try {
      while (ctx.state.writers.get(stream)?.[0] !== ticket) yield* signalWithin(`turn ${stream}`, LONGEST_WAIT, ctx);
      const meanwhile = this.storedBefore(asked, ctx);
      if (meanwhile !== undefined) return meanwhile;
      yield* ctx.sleep(this.open.sample(ctx.random));
      return yield* this.commit(asked, { first, at }, ctx);
    } finally {
      ctx.update(({ writers }) => {
        const left = (writers.get(stream) ?? []).filter((other) => other !== ticket);
        if (left.length === 0) writers.delete(stream);
        else writers.set(stream, left);
      });
      ctx.signal(`turn ${stream}`);
    }
  }

  /**
   * Returns the result of the original append if this one is a duplicate, or undefined if the events are new. Rejects
   * on a version conflict.
   */
  private storedBefore({ stream, expected = 'any', events }: AppendRequest, ctx: StoreContext): Appended | undefined {
    const { state } = ctx;
    if (state.broken) throw broken(ctx);
    const { ids, positions } = state.streams.get(stream) ?? { ids: [], positions: [] };
    const verdict = checkAppend(
      ids,
      expected,
      events.map(({ id }) => id),
    );
    if (verdict.kind === 'new') return undefined;
    if (verdict.kind === 'repeated') {
      ctx.count('repeated');
      const { version } = verdict;
      return { version, position: positions[version] as number, isRepeated: true };
    }
    ctx.count('conflicts');
    const version = ids.length - 1;
    const found = version < 0 ? 'there is no such stream' : `it is at ${version}`;
    throw reject('wrong-version', `${stream}: expected ${expected}, ${found}`, { version });
  }

  private *commit(
    { stream, events: given }: AppendRequest,
    { first, at }: Pick<StoredEvent, 'at'> & { readonly first: number },
    ctx: StoreContext,
  ): Flow<Appended> {
    if (ctx.state.broken) throw broken(ctx);
    const events = ctx.update((state): StoredEvent[] => {
      const version = state.streams.get(stream)?.ids.length ?? 0;
      const position = this.isNumberedEarly ? first : state.next;
      const stored = given.map(({ id, type, data, revision, personal }, i) => ({
        id,
        type,
        stream,
        version: version + i,
        position: position + i,
        at,
        ...(data === undefined ? {} : { data: copyOf(data) }),
        ...(revision === undefined ? {} : { revision }),
        // Store only the ciphertext, even if the writer also sent the plaintext.
        ...(personal === undefined ? {} : { personal: { person: personal.person, sealed: personal.sealed } }),
      }));
      LOG.append(ctx.disk, { n: state.logged, events: stored } satisfies AppendRecord);
      state.logged++;
      if (!this.isNumberedEarly) state.next += given.length;
      return stored;
    });
    yield* logSynced(ctx, 'broken');
    ctx.update((state) => show(state, events));
    ctx.signal('committed');
    ctx.count('appended', events.length);
    if (ctx.narrator)
      for (const event of events)
        ctx.narrator.say(`commits ${event.id} to ${event.stream} at position ${event.position}`);
    for (const { id, type } of events) ctx.announceMessage('stored', id, type);
    const { version, position } = events.at(-1) as StoredEvent;
    return { version, position, isRepeated: false };
  }
}

function problemOf({ stream, expected = 'any', events }: AppendRequest): string | undefined {
  if (typeof stream !== 'string' || stream === '')
    return `stream: got ${JSON.stringify(stream)}, expected a non-empty string`;
  if (!Array.isArray(events) || events.length === 0) return 'events: expected at least one';
  const ids = new Set<unknown>();
  for (const [i, event] of events.entries()) {
    const { id, type, revision, personal } = event as Partial<StoredEvent>;
    for (const [field, text] of Object.entries({ id, type }))
      if (typeof text !== 'string' || text === '')
        return `events[${i}].${field}: got ${JSON.stringify(text)}, expected a non-empty string`;
    if (revision !== undefined && !(Number.isInteger(revision) && revision >= 0))
      return `events[${i}].revision: got ${JSON.stringify(revision)}, expected a non-negative integer`;
    if (personal !== undefined && (typeof personal?.person !== 'string' || typeof personal.sealed !== 'string'))
      return `events[${i}].personal: expected { person, sealed }, where sealed is the result of seal(…) with that person's key`;
    if (ids.has(id)) return `events[${i}].id: ${JSON.stringify(id)} occurs twice in one append`;
    ids.add(id);
  }
  return expectedVersionError(expected);
}

function* follow(
  { after, gaps = [], most, wait }: Payload<EventStoreProtocol, 'follow'>,
  ctx: StoreContext,
): Flow<{ readonly events: readonly StoredEvent[] }> {
  for (const [field, value, least] of [
    ['after', after, 0],
    ['most', most, 1],
    ['wait', wait, 0],
  ] as const)
    if (!(value >= least))
      throw reject('bad-follow', `${field}: got ${JSON.stringify(value)}, expected a number of at least ${least}`);
  yield* syncRecoveredLog(ctx);
  const found = (): StoredEvent[] => {
    const { state } = ctx;
    if (state.broken) throw broken(ctx);
    const events = eventsAt(state, gaps).slice(0, most);
    for (let position = after + 1; position <= state.last && events.length < most; position++) {
      const event = state.events.get(position);
      if (event !== undefined) events.push(event);
    }
    return events;
  };
  let events = found();
  if (events.length === 0 && wait > 0) {
    yield* signalWithin('committed', wait, ctx);
    events = found();
  }
  return { events: copyOf(events) };
}

const LONGEST_WAIT = ms(30_000);

const broken = ({ self }: Pick<StoreContext, 'self'>): CallError =>
  reject('storage-failed', `the disk of ${self.id} failed to sync: restart it`);
