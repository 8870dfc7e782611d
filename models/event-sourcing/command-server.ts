/**
 * Decides by what has happened: reads a stream, asks `decide` what a command comes to, and appends that behind the version that was read.
 *
 * When somebody else has appended in between, the decision is out of date, and it is made again with what is there now. With `conflicts: 'append-again'`
 * the old one is appended behind the new version: so the last seat is sold twice.
 *
 * A command has its events once, however often it is sent: they are named after its operation. What streams come to is remembered, and written to the
 * server's own disk every `snapshotEvery` events, so that a long stream is not read from its beginning after a crash. A snapshot that the disk refuses or
 * damages costs only reading.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  copyOf,
  defineActor,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Payload,
  Sampler,
} from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { Fold } from './fold.ts';
import type { KeyStoreProtocol } from './key-store.ts';
import { seal } from './sealed.ts';
import type { Appended, EventStoreProtocol, NewEvent, StoredEvent } from './stored-event.ts';

/** What happens by a command. */
export interface DecidedEvent extends Omit<NewEvent, 'id' | 'personal'> {
  /** Sealed with the person's key before it is stored; plain JSON. Needs `keys`. */
  readonly personal?: { readonly person: string; readonly value: unknown };
}

export interface CommandServerOptions<V, C> extends Fold<V> {
  readonly store: NodeRef<EventStoreProtocol>;
  /** What happens by a command, given what its stream comes to; nothing when the list is empty. Throws `reject(…)` to refuse it. */
  readonly decide: (value: V, command: C) => readonly DecidedEvent[];
  /** Seals what events tell of persons. */
  readonly keys?: NodeRef<KeyStoreProtocol>;
  /** What another part commands by `ask`; the stream is its key. Default: it is refused. */
  readonly commandOf?: (asked: ComponentRequest) => C;
  /** What becomes of a decision when somebody else has appended meanwhile. Default `decide-again`. */
  readonly conflicts?: 'decide-again' | 'append-again';
  /** What a command is that comes again under its name. Default `known`: it has had its events. */
  readonly repeats?: 'known' | 'new';
  /** Most appends of one command, at least 1. Default 10. */
  readonly attempts?: number;
  /** Events of a stream from one snapshot to the next, at least 1. Default 100. */
  readonly snapshotEvery?: number;
  /** What a decision takes of the CPU. Default 1 ms. */
  readonly service?: Distribution;
  /** Of a request to the store, above 0. Default 200 ms. */
  readonly deadline?: Duration;
  /** Default `server`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<CommandServerOptions<unknown, unknown>> = {
  store: 'the node of an event store',
  initial: 'a function that makes the value of a stream without events',
  apply: 'a function that changes a value by an event',
  decide: 'a function from a value and a command to events',
  keys: true,
  commandOf: true,
  conflicts: true,
  repeats: true,
  attempts: true,
  snapshotEvery: true,
  service: true,
  deadline: true,
  role: true,
};

export interface CommandProtocol<C> extends ComponentProtocol {
  /** `operation` names the command for ever: all attempts have the same. Answers with its last event, by whose position it can be found in a view. */
  command(payload: { readonly stream: string; readonly operation: string; readonly command: C }): Done;
}

type Done = Pick<Appended, 'version' | 'position'>;

/** What a stream comes to, as far as it was read. */
interface Known<V> {
  value: V;
  /** -1 without an event. */
  version: number;
  position: number;
  /** By operation, its last event. */
  done: Map<string, Done>;
  /** The version of the last snapshot. */
  kept: number;
}

export interface CommandServerState<V> {
  streams: Map<string, Known<V>>;
}

type ServerContext<V> = Context<CommandServerState<V>>;

/** Counters: done, conflicts, failures of snapshots, and events that were `read`. Throws ConfigError. */
export function commandServer<V, C>(
  options: CommandServerOptions<V, C>,
): Actor<CommandServerState<V>, CommandProtocol<C>> {
  checkOptions(options, OPTIONS, 'commandServer');
  const desk = new CommandDesk(options);
  return defineActor<CommandServerState<V>, CommandProtocol<C>>({
    role: options.role ?? 'server',
    init: () => ({ streams: new Map() }),
    flows: { command: (asked, ctx) => desk.command(asked, ctx) },
    doors: { ask: (asked, ctx) => desk.ask(asked, ctx) },
  });
}

/** Holds options only. */
class CommandDesk<V, C> {
  private readonly options: CommandServerOptions<V, C>;
  private readonly decidesAgain: boolean;
  private readonly knowsRepeats: boolean;
  private readonly attempts: number;
  private readonly snapshotEvery: number;
  private readonly service: Sampler;
  private readonly deadline: Micros;

  constructor(options: CommandServerOptions<V, C>) {
    const { conflicts = 'decide-again', attempts = 10, snapshotEvery = 100 } = options;
    this.options = options;
    this.decidesAgain =
      oneOf(conflicts, ['decide-again', 'append-again'], 'commandServer.conflicts') === 'decide-again';
    this.knowsRepeats = oneOf(options.repeats ?? 'known', ['known', 'new'], 'commandServer.repeats') === 'known';
    this.attempts = wholeNumber(attempts, 'commandServer.attempts');
    this.snapshotEvery = wholeNumber(snapshotEvery, 'commandServer.snapshotEvery');
    this.service = compile(options.service ?? '1ms', 'commandServer.service');
    this.deadline = parsePeriod(options.deadline ?? ms(200), 'commandServer.deadline');
  }

  *ask(asked: ComponentRequest, ctx: ServerContext<V>): Flow<ComponentResponse> {
    const { commandOf } = this.options;
    const { op, operation, key = operation } = asked;
    if (commandOf === undefined || op === 'read' || operation === undefined || key === undefined)
      throw reject('no-command', `${ctx.self.id} takes commands with an operation; views answer questions`);
    yield* this.command({ stream: key, operation, command: commandOf(asked) }, ctx);
    return { by: ctx.self.id };
  }

  *command({ stream, operation, command }: Payload<CommandProtocol<C>, 'command'>, ctx: ServerContext<V>): Flow<Done> {
    let decided: readonly DecidedEvent[] | undefined;
    for (let attempt = 1; attempt <= this.attempts; attempt++) {
      yield* this.readOn(stream, ctx);
      yield* ctx.work(this.service.sample(ctx.random));
      const { value, version, position, done } = ctx.state.streams.get(stream) as Known<V>;
      const before = done.get(operation);
      if (before !== undefined && this.knowsRepeats) return copyOf(before);
      if (decided === undefined || this.decidesAgain) decided = this.options.decide(value, command);
      if (decided.length === 0) return { version, position };
      const events = yield* this.named(decided, operation, ctx);
      const appended = yield* this.append(stream, version, events, ctx);
      if (appended !== undefined) return appended;
    }
    throw reject('conflict', `${stream}: others were faster ${this.attempts} times`);
  }

  /** Named after their operation, and sealed where they tell of persons. */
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
        throw new ConfigError('commandServer.keys', keys, 'the node of a key store, since its events tell of persons');
      const { person, value } = personal;
      try {
        const { key } = yield* ctx.call(keys, 'keyFor', { person }, { deadline: this.deadline });
        events.push({ ...event, id, personal: { person, sealed: seal(value, key, id) } });
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        // Nothing is stored yet, whatever became of the key.
        throw reject(error.code === 'forgotten' ? 'forgotten' : 'no-key', error.message);
      }
    }
    return events;
  }

  /** Undefined: somebody else has appended since `version`. */
  private *append(
    stream: string,
    version: number,
    events: readonly NewEvent[],
    ctx: ServerContext<V>,
  ): Flow<Done | undefined> {
    const expected = version < 0 ? 'no-stream' : version;
    try {
      const payload = { stream, expected, events: copyOf(events) } as const;
      const done = yield* ctx.call(this.options.store, 'append', payload, { deadline: this.deadline });
      ctx.count('done');
      return { version: done.version, position: done.position };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code !== 'wrong-version') throw reject('not-stored', `${stream}: ${error}`, undefined, error.definite);
      ctx.count('conflicts');
      return undefined;
    }
  }

  /** Learns what has happened in a stream since it was read last. */
  private *readOn(stream: string, ctx: ServerContext<V>): Flow {
    const known = ctx.state.streams.get(stream) ?? ctx.disk.read<Known<V>>(stream) ?? this.unread();
    if (!ctx.state.streams.has(stream)) ctx.update(({ streams }) => void streams.set(stream, known));
    let found: readonly StoredEvent[];
    try {
      const payload = { stream, from: known.version + 1 };
      found = (yield* ctx.call(this.options.store, 'read', payload, { deadline: this.deadline })).events;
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

  /** Another command may have read the same events meanwhile. */
  private learn(known: Known<V>, event: StoredEvent): void {
    const { id, version, position } = event;
    if (version !== known.version + 1) return;
    this.options.apply(known.value, copyOf(event));
    known.version = version;
    known.position = position;
    known.done.set(id.slice(0, id.lastIndexOf('/')), { version, position });
  }
}
