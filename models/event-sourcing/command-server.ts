/**
 * The command side of CQRS. It reads a stream, calls `decide` to turn a command into events, and appends them at the
 * version that it read.
 *
 * If another writer appended in the meantime, the decision is stale, and the server decides again on the new state
 * (optimistic concurrency control). With `conflicts: 'append-again'` it appends the stale decision instead, which can
 * sell the last seat twice.
 *
 * Commands are idempotent, because event ids derive from the command's idempotency key. The server caches the state of
 * each stream, and writes a snapshot to its own disk every `snapshotEvery` events so that it need not replay a long
 * stream after a crash. A lost or damaged snapshot only costs extra reads.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  copyOf,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Payload,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { Fold } from './fold.ts';
import type { KeyStoreProtocol } from './key-store.ts';
import { seal } from './encryption.ts';
import type { Appended, EventStoreProtocol, NewEvent, StoredEvent } from './stored-event.ts';

/** An event that a command produces. */
export interface DecidedEvent extends Omit<NewEvent, 'id' | 'personal'> {
  /**
   * Personal data as plain JSON. It is encrypted with the person's key before it is stored, which requires the `keys`
   * option.
   */
  readonly personal?: { readonly person: string; readonly value: unknown };
}

export interface CommandServerOptions<V, C> extends Fold<V> {
  /** The `eventStore` that holds the streams. */
  readonly store: NodeRef<EventStoreProtocol>;
  /**
   * Returns the events that a command produces, given the current state of its stream. The list may be empty. Throw
   * `reject(…)` to reject the command.
   */
  readonly decide: (value: V, command: C) => readonly DecidedEvent[];
  /**
   * The `keyStore` that provides the keys to encrypt personal data.
   * @defaultValue None, so events cannot contain personal data.
   */
  readonly keys?: NodeRef<KeyStoreProtocol>;
  /**
   * Converts a generic `ask` request to a command. The request's key selects the stream.
   * @defaultValue `ask` requests are rejected.
   */
  readonly commandOf?: (asked: ComponentRequest) => C;
  /**
   * The reaction to a version conflict: decide again on the new state, or append the stale events anyway.
   * @defaultValue `'decide-again'`
   */
  readonly conflicts?: 'decide-again' | 'append-again';
  /**
   * The handling of a command whose idempotency key was seen before. `known` returns the earlier result, and `new`
   * executes the command again.
   * @defaultValue `'known'`
   */
  readonly repeats?: 'known' | 'new';
  /**
   * The maximum number of append attempts per command. At least 1.
   * @defaultValue `10`
   */
  readonly attempts?: number;
  /**
   * The number of events in a stream between snapshots. At least 1.
   * @defaultValue `100`
   */
  readonly snapshotEvery?: number;
  /**
   * The CPU time of one decision.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The timeout for a request to the store. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'server'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<CommandServerOptions<unknown, unknown>> = {
  store: 'an eventStore node',
  initial: 'a function that returns the state of an empty stream',
  apply: 'a function that applies an event to the state',
  decide: 'a function that returns the events for a state and a command',
  keys: true,
  commandOf: true,
  conflicts: true,
  repeats: true,
  attempts: true,
  snapshotEvery: true,
  serviceTime: true,
  timeout: true,
  role: true,
};

/** The messages of a command server. */
export interface CommandProtocol<C> extends ComponentProtocol {
  /**
   * Executes a command. `operation` is the idempotency key, which every retry must reuse. Returns the version and
   * position of the last event, which a client can wait for in a projection.
   */
  command(payload: { readonly stream: string; readonly operation: string; readonly command: C }): Done;
}

type Done = Pick<Appended, 'version' | 'position'>;

/** The cached state of a stream, up to the last event read. */
interface Known<V> {
  value: V;
  /** The version of the last event, or -1 for an empty stream. */
  version: number;
  position: number;
  /** The last event of each executed command, by idempotency key. */
  done: Map<string, Done>;
  /** The version of the last snapshot. */
  kept: number;
}

export interface CommandServerState<V> {
  streams: Map<string, Known<V>>;
}

type ServerContext<V> = Context<CommandServerState<V>>;

/**
 * Creates a CQRS command handler that validates commands against an event-sourced stream and appends events with
 * optimistic concurrency control.
 *
 * Counters: `done`, `conflicts`, `failures` (of snapshots) and `read` (events).
 *
 * @throws ConfigError if an option is invalid.
 */
export function commandServer<V, C>(
  options: CommandServerOptions<V, C>,
): Actor<CommandServerState<V>, CommandProtocol<C>> {
  checkOptions(options, OPTIONS, 'commandServer');
  const handler = new CommandHandler(options);
  return defineModel<CommandServerState<V>, CommandProtocol<C>>({
    role: options.role ?? 'server',
    init: () => ({ streams: new Map() }),
    flows: { command: (asked, ctx) => handler.command(asked, ctx) },
    optionalFlows: { ask: (asked, ctx) => handler.ask(asked, ctx) },
  });
}

/** The behaviour of a command server. It holds only options, no state. */
class CommandHandler<V, C> {
  private readonly options: CommandServerOptions<V, C>;
  private readonly decidesAgain: boolean;
  private readonly knowsRepeats: boolean;
  private readonly attempts: number;
  private readonly snapshotEvery: number;
  private readonly serviceTime: Sampler;
  private readonly timeout: Micros;

  constructor(options: CommandServerOptions<V, C>) {
    const { conflicts = 'decide-again', attempts = 10, snapshotEvery = 100 } = options;
    this.options = options;
    this.decidesAgain =
      oneOf(conflicts, ['decide-again', 'append-again'], 'commandServer.conflicts') === 'decide-again';
    this.knowsRepeats = oneOf(options.repeats ?? 'known', ['known', 'new'], 'commandServer.repeats') === 'known';
    this.attempts = wholeNumber(attempts, 'commandServer.attempts');
    this.snapshotEvery = wholeNumber(snapshotEvery, 'commandServer.snapshotEvery');
    this.serviceTime = compile(options.serviceTime ?? '1ms', 'commandServer.serviceTime');
    this.timeout = parsePeriod(options.timeout ?? ms(200), 'commandServer.timeout');
  }

  *ask(asked: ComponentRequest, ctx: ServerContext<V>): Flow<ComponentResponse> {
    const { commandOf } = this.options;
    const { op, operation, key = operation } = asked;
    if (commandOf === undefined || op === 'read' || operation === undefined || key === undefined)
      throw reject(
        'no-command',
        `${ctx.self.id} only accepts commands with an idempotency key: send reads to a projection`,
      );
    yield* this.command({ stream: key, operation, command: commandOf(asked) }, ctx);
    return { by: ctx.self.id };
  }

  *command({ stream, operation, command }: Payload<CommandProtocol<C>, 'command'>, ctx: ServerContext<V>): Flow<Done> {
    let decided: readonly DecidedEvent[] | undefined;
    for (let attempt = 1; attempt <= this.attempts; attempt++) {
      yield* this.readOn(stream, ctx);
      yield* ctx.work(this.serviceTime.sample(ctx.random));
      const { value, version, position, done } = ctx.state.streams.get(stream) as Known<V>;
      const before = done.get(operation);
      if (before !== undefined && this.knowsRepeats) return copyOf(before);
      if (before !== undefined)
        ctx.note(`executes ${operation} again, although it is version ${before.version} of ${stream}`);
      if (decided === undefined || this.decidesAgain) decided = this.options.decide(value, command);
      else ctx.note(`after a conflict on ${stream}, appends the events of ${operation} without deciding again`);
      if (decided.length === 0) return { version, position };
      const events = yield* this.named(decided, operation, ctx);
      const appended = yield* this.append(stream, version, events, ctx);
      if (appended !== undefined) return appended;
    }
    throw reject('conflict', `${stream}: version conflict in all ${this.attempts} attempts`);
  }

  /** Gives each event an id based on the idempotency key, and encrypts personal data. */
  private *named(decided: readonly DecidedEvent[], operation: string, ctx: ServerContext<V>): Flow<NewEvent[]> {
    const { keys } = this.options;
    const events: NewEvent[] = [];
    for (const [i, { personal, ...event }] of decided.entries()) {
      const id = `${operation}/${i}`;
      if (personal === undefined) {
        events.push({ ...event, id });
        continue;
      }
      if (keys === undefined)
        throw new ConfigError('commandServer.keys', keys, 'a keyStore node, because an event contains personal data');
      const { person, value } = personal;
      try {
        const { key } = yield* ctx.call(keys, 'keyFor', { person }, { timeout: this.timeout });
        events.push({ ...event, id, personal: { person, sealed: seal(value, key, id) } });
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        // The failure is definite: no event is stored yet, whether or not the key was created.
        throw reject(error.code === 'forgotten' ? 'forgotten' : 'no-key', error.message);
      }
    }
    return events;
  }

  /** Appends the events. Returns undefined if another writer has appended since `version`. */
  private *append(
    stream: string,
    version: number,
    events: readonly NewEvent[],
    ctx: ServerContext<V>,
  ): Flow<Done | undefined> {
    const expected = version < 0 ? 'no-stream' : version;
    try {
      const payload = { stream, expected, events: copyOf(events) } as const;
      const done = yield* ctx.call(this.options.store, 'append', payload, { timeout: this.timeout });
      ctx.count('done');
      return { version: done.version, position: done.position };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code !== 'wrong-version') throw reject('not-stored', `${stream}: ${error}`, undefined, error.definite);
      ctx.count('conflicts');
      return undefined;
    }
  }

  /** Brings the cached state of a stream up to date. */
  private *readOn(stream: string, ctx: ServerContext<V>): Flow {
    const known = ctx.state.streams.get(stream) ?? ctx.disk.read<Known<V>>(stream) ?? this.unread();
    if (!ctx.state.streams.has(stream)) ctx.update(({ streams }) => void streams.set(stream, known));
    let found: readonly StoredEvent[];
    try {
      const payload = { stream, from: known.version + 1 };
      found = (yield* ctx.call(this.options.store, 'read', payload, { timeout: this.timeout })).events;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      throw reject('not-read', `${stream}: ${error}`);
    }
    ctx.count('read', found.length);
    const isDue = ctx.update(({ streams }) => {
      const latest = streams.get(stream) as Known<V>;
      for (const event of found) this.learn(latest, event);
      if (latest.version - latest.kept < this.snapshotEvery) return false;
      latest.kept = latest.version;
      return true;
    });
    if (isDue) yield* this.keep(stream, ctx);
  }

  private *keep(stream: string, ctx: ServerContext<V>): Flow {
    try {
      ctx.disk.write(stream, ctx.state.streams.get(stream));
      yield* ctx.disk.fsync();
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
    }
  }

  private unread(): Known<V> {
    return { value: this.options.initial(), version: -1, position: 0, done: new Map(), kept: -1 };
  }

  /** Applies an event, unless a concurrent command has already applied it. */
  private learn(known: Known<V>, event: StoredEvent): void {
    const { id, version, position } = event;
    if (version !== known.version + 1) return;
    this.options.apply(known.value, copyOf(event));
    known.version = version;
    known.position = position;
    known.done.set(id.slice(0, id.lastIndexOf('/')), { version, position });
  }
}
