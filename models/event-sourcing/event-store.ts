/**
 * A store of events: streams that only grow, and one order of all events for those who follow them.
 *
 * An append is answered when it is on disk, and before that nobody sees it: what the store has said of its streams survives every crash. Two appends to
 * one stream take effect one after the other, and the second is judged by what the first has left.
 *
 * `numbered` says where the global order comes from. In a table of a database (`at-insert`) a transaction takes its numbers from a sequence and commits
 * later, so events can appear behind others that followers have seen already; numbers of transactions that came to nothing stay empty. A log
 * (`at-commit`) numbers what it writes. Events of one stream stand in the order of their versions either way.
 *
 * Left out: streams are never cut or deleted, and an append travels in one message.
 */
import { checkOptions, compile, copyOf, defineActor, exponential, ms, oneOf, reject } from '../../sim/index.ts';
import type { Actor, CallError, Context, Distribution, Flow, OptionFields, Payload, Sampler } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { numberedFile } from '../storage/numbered-log.ts';
import { logSynced } from '../storage/log-file.ts';
import { judgeAppend, whyNotExpected } from './expected-version.ts';
import { ASKED, type Appended, type EventStoreProtocol, type StoredEvent } from './stored-event.ts';

export interface EventStoreOptions {
  /** When an event gets its place in the global order. Default `at-insert`. */
  readonly numbered?: 'at-insert' | 'at-commit';
  /** How long a transaction stays open before its commit. Default exponential with mean 1 ms. */
  readonly open?: Distribution;
  /** Default `store`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<EventStoreOptions> = { numbered: true, open: true, role: true };

export interface EventStoreState {
  /** What is committed, by position. */
  events: Map<number, StoredEvent>;
  streams: Map<string, StreamIndex>;
  /** The highest position of an event. */
  last: number;
  /** The position that is given out next. */
  next: number;
  /** Appends to each stream that are under way, the first at work. */
  writers: Map<string, number[]>;
  /** Appends of this life. */
  begun: number;
  /** Records in the log. */
  logged: number;
  /** The disk has failed to sync: nothing is answered until a restart. */
  broken: boolean;
}

/** Of the events of a stream, by version. */
interface StreamIndex {
  readonly ids: string[];
  readonly positions: number[];
}

/** Events that were appended together. */
interface AppendRecord {
  /** Place in the log: a gap ends what can be trusted. */
  readonly n: number;
  readonly events: readonly StoredEvent[];
}

type StoreContext = Context<EventStoreState>;
type AppendRequest = Payload<EventStoreProtocol, 'append'>;

const LOG = numberedFile<AppendRecord>('events');

/** Counters: appended, repeated, conflicts. Throws ConfigError. */
export function eventStore(options: EventStoreOptions = {}): Actor<EventStoreState, EventStoreProtocol> {
  checkOptions(options, OPTIONS, 'eventStore');
  const desk = new AppendDesk(options);
  return defineActor<EventStoreState, EventStoreProtocol>({
    role: options.role ?? 'store',
    init: () => booted([]),
    recover: (disk) => booted(LOG.recovered(disk)),
    start: (state, ctx) => LOG.cut(ctx.disk, state.logged),
    on: {
      read(state, { stream, from = 0 }, ctx) {
        if (state.broken) throw broken(ctx);
        const positions = state.streams.get(stream)?.positions.slice(from) ?? [];
        return { events: copyOf(eventsAt(state, positions)) };
      },
    },
    flows: {
      append: (asked, ctx) => desk.append(asked, ctx),
      follow: (asked, ctx) => follow(asked, ctx),
    },
    doors: { ask: (asked, ctx) => desk.ask(asked, ctx) },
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
  // Whoever has seen a gap has seen an event behind it, so no gap is filled with something else.
  state.next = state.last + 1;
  return state;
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

/** All events of a store in the global order, for checks; undefined while it is down. */
export const eventsOf = (state: EventStoreState | undefined): readonly StoredEvent[] | undefined =>
  state === undefined ? undefined : [...state.events.values()].sort((a, b) => a.position - b.position);

/** Takes events into streams. Holds options only. */
class AppendDesk {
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
    const flaw = flawOf(asked);
    if (flaw !== undefined) throw reject('bad-append', flaw);
    const { stream, events } = asked;
    // Looks before it takes numbers: only those who lose a race leave a gap.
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

  /** The answer to a repeat; undefined: the events are new. */
  private storedBefore({ stream, expected = 'any', events }: AppendRequest, ctx: StoreContext): Appended | undefined {
    const { state } = ctx;
    if (state.broken) throw broken(ctx);
    const { ids, positions } = state.streams.get(stream) ?? { ids: [], positions: [] };
    const verdict = judgeAppend(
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
        ...{ id, type, stream, version: version + i, position: position + i, at },
        ...(data === undefined ? {} : { data: copyOf(data) }),
        ...(revision === undefined ? {} : { revision }),
        // Never what a writer may have left beside it to be read.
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
    const { version, position } = events.at(-1) as StoredEvent;
    return { version, position, isRepeated: false };
  }
}

function flawOf({ stream, expected = 'any', events }: AppendRequest): string | undefined {
  if (typeof stream !== 'string' || stream === '')
    return `stream: got ${JSON.stringify(stream)}, expected a name that is not empty`;
  if (!Array.isArray(events) || events.length === 0) return 'events: expected at least one';
  const ids = new Set<unknown>();
  for (const [i, event] of events.entries()) {
    const { id, type, revision, personal } = event as Partial<StoredEvent>;
    for (const [field, text] of Object.entries({ id, type }))
      if (typeof text !== 'string' || text === '')
        return `events[${i}].${field}: got ${JSON.stringify(text)}, expected a text that is not empty`;
    if (revision !== undefined && !(Number.isInteger(revision) && revision >= 0))
      return `events[${i}].revision: got ${JSON.stringify(revision)}, expected a whole number from 0`;
    if (personal !== undefined && (typeof personal?.person !== 'string' || typeof personal.sealed !== 'string'))
      return `events[${i}].personal: expected a person, and as sealed what seal(…) makes with the key of that person`;
    if (ids.has(id)) return `events[${i}].id: ${JSON.stringify(id)} comes twice in one append`;
    ids.add(id);
  }
  return whyNotExpected(expected);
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
      throw reject('bad-follow', `${field}: got ${JSON.stringify(value)}, expected a number from ${least}`);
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
