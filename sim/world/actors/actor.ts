/**
 * Actors: state plus synchronous handlers.
 *
 * There are two kinds of handler. A *step* (`on`, `timers`, `start`) receives the state and mutates it.
 * It cannot wait. A *flow* (`flows`) is a generator: it reads `ctx.state`, waits with `yield*`, and changes the
 * state through `ctx.update`. A model of the library must not keep a reference into the state across a wait, because it
 * becomes stale in a recorded run.
 *
 * Both kinds reply by returning a value. The receiver gets a copy of each payload and reply. A run warns if one aliases
 * the state, so copy that part with `copyOf`.
 */
import { checkActor } from '../guards/check-actor.ts';
import type { Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { Context } from './context.ts';
import type { DiskView } from '../disk/disk.ts';
import type { Op } from '../flows/op.ts';
import type { Vocabulary } from '../../base/vocabulary.ts';

/**
 * The constraint on a protocol type, in which each message is a function from payload to reply: `interface Kv { get(p:
 * { key: string }): Found; put(p: Pair): void }`.
 */
export type ProtocolOf<P> = { readonly [M in keyof P]: (payload: never) => unknown };
/** The payload of message `M`. */
export type Payload<P, M extends keyof P> = P[M] extends (payload: infer A) => unknown ? A : never;
/** The reply to message `M`. It is `void` for a one-way message. */
export type Reply<P, M extends keyof P> = P[M] extends (payload: never) => infer R ? R : never;
/** The names of a protocol's messages. */
export type MessageOf<P> = keyof P & string;

/**
 * A reference to a node, typed by the node's protocol. It is plain data, so it can be stored in state and sent in
 * payloads. `_State` is the type that `view.state` returns for it, and does not restrict assignments.
 */
export interface NodeRef<P = unknown, _State = never> {
  readonly id: string;
  readonly index: number;
  /** Carries the protocol type. It is never present at run time. */
  readonly __protocol?: P;
}

/** A reference to a node that may be sent any message. */
// oxlint-disable-next-line no-explicit-any -- Only `any` is assignable to every protocol.
export type AnyNodeRef = NodeRef<any>;

/** A generator that waits for operations, like an async function. `yield*` on it returns a `T`. */
export type Flow<T = void> = Generator<Op<unknown>, T, unknown>;

/**
 * A conservation rule for an actor's requests: the counters in `came` must equal the counters in `left` plus `open`.
 */
export interface ConservationRule<S> {
  /** The names of the counters of arriving requests. */
  readonly came: readonly string[];
  /** The names of the counters of finished requests. */
  readonly left: readonly string[];
  /** Returns the number of requests that have arrived and not yet left. */
  open(state: S): number;
}

/** The data from which an actor's `figures` are computed at the end of a run. */
export interface EndOfRun {
  /** Returns the total of one of the node's counters, across restarts. */
  total(counter: string): number;
  /** Returns the state changes of one of the node's marks, across restarts. */
  marked(mark: string): readonly (readonly [at: Micros, state: string])[];
  readonly disk: DiskView;
  /** The history of all client operations, which no single node can know. */
  readonly operations: readonly Operation[];
  readonly now: Micros;
}

/** The signals with which faults stop a process. */
export type Signal = 'SIGTERM' | 'SIGKILL';

/** The life cycle of a process, for an actor that also models the machine on which it runs. */
export interface ProcessHandlers<S> {
  /** Handles a signal. Call `ctx.exit` when the process has ended, which must be at once after SIGKILL. */
  signal(state: S, signal: Signal, ctx: Context<S>): void;
  /** Starts a new process after one has exited. */
  start(state: S, ctx: Context<S>): void;
  /**
   * Handles a `connection-reset` fault: resets the machine's connections to the nodes that `isAffected` selects by name,
   * and returns their number. The node may be paused, so notify the process from a timer.
   */
  resetConnections?(state: S, isAffected: (peer: string) => boolean, ctx: Context<S>): number;
  /**
   * Handles a `connection-close` fault: closes one connection from a client that `isAffected` selects by name, and
   * returns whether there was one.
   * @internal
   */
  closeConnection?(state: S, isAffected: (client: string) => boolean, ctx: Context<S>): boolean;
  /**
   * Called when the process has exited by itself. Returns whether the node's supervisor, if any, may restart it.
   * @internal
   */
  mayRestart?(state: S): boolean;
  /**
   * The grace period of the faults that have the default one.
   * @internal
   */
  readonly grace?: Micros;
}

/** The behaviour of a node. `S` is its state, and `P` is the protocol that it implements. */
export interface Actor<S, P> {
  /** The kind of node, such as `server`, `replica` or `client`. Coverage and reports group nodes by role. */
  readonly role: string;
  /** Returns the state at first boot. */
  init(ctx: Context<S>): S;
  /**
   * Returns the state after a crash, which only the disk survives.
   * @defaultValue `init` is called again.
   */
  recover?(disk: DiskView, ctx: Context<S>): S;
  /** Runs after `init` and after `recover`. Set timers here, so that they are set again after a crash. */
  start?(state: S, ctx: Context<S>): void;
  /** The synchronous handlers (steps), by message. */
  readonly on?: {
    readonly [M in keyof P]?: (state: S, payload: Payload<P, M>, ctx: Context<S>) => Reply<P, M> | Op<Reply<P, M>>;
  };
  /** The generator handlers (flows), for messages that have no step. */
  readonly flows?: { readonly [M in keyof P]?: (payload: Payload<P, M>, ctx: Context<S>) => Flow<Reply<P, M>> };
  /**
   * Flows for the messages of an additional protocol. They do not affect a run's digest unless one of these messages is
   * sent, so a model can gain a protocol without changing existing runs.
   */
  readonly optionalFlows?: { readonly [M in keyof P]?: (payload: Payload<P, M>, ctx: Context<S>) => Flow<Reply<P, M>> };
  /** A fallback for every message that has no handler. Proxies use it. */
  readonly forward?: (message: string, payload: unknown, ctx: Context<S>) => Flow<unknown>;
  /**
   * The control messages, such as health checks, that a `bad-version` fault never fails.
   * @defaultValue `['health']`
   */
  readonly controlMessages?: readonly string[];
  /**
   * The nodes whose logs this actor fetches with `/logs`. They log each request that has an `operation` field, and each
   * `ctx.note`.
   */
  readonly collects?: readonly NodeRef[];
  /**
   * The software versions that the node can run, starting with the initial one. Random faults make one of the others a
   * bad version.
   */
  readonly versions?: readonly string[];
  /** The names that the actor passes to `ctx.faultPoint`. A search switches on random subsets of them. */
  readonly faultPoints?: readonly string[];
  /**
   * Separates the process from its machine. The node then stays up after `ctx.exit`, and can handle signals.
   * @defaultValue A signal or `ctx.exit` takes the node down at once.
   */
  readonly process?: ProcessHandlers<S>;
  /** The timer handlers, by name. `data` is the payload given to `ctx.setTimer`, or else the timer's key. */
  readonly timers?: { readonly [name: string]: (state: S, ctx: Context<S>, data: unknown) => void };
  /**
   * A conservation rule: the sum of the counters in `came` must equal the sum of those in `left` plus `open(state)`. It
   * is asserted at the end of each run, for every node that never crashed.
   */
  readonly conservation?: ConservationRule<S>;
  /**
   * Computes named metrics at the end of the run. Reports show them, and measurements compare them as `<node>/<name>`.
   * `state` is undefined if the node is down. Return undefined for a value that is unknown.
   */
  figures?(state: S | undefined, end: EndOfRun): Readonly<Record<string, number | undefined>>;
  /**
   * For open-loop load generators: returns the due times of the requests that have not started yet, in µs on the node's
   * monotonic clock. They count as unanswered. A client without this method is assumed to be closed-loop.
   */
  waiting?(state: S): readonly Micros[];
  /**
   * Lists the node's resources by kind, such as open connections and files, for reports. It is called at the end of the
   * run if the node is up.
   */
  inventory?(state: S): Readonly<Record<string, readonly string[]>>;
  /**
   * Returns the node's current phase, such as `leader` or `follower`, for timelines and coverage.
   * @defaultValue The `role`.
   */
  phase?(state: S): string;
  /**
   * The meaning of the model's phases, fields and messages, for explanations.
   * @internal
   */
  readonly vocabulary?: Vocabulary;
}

/**
 * Defines an actor, the behaviour of a node: `defineActor<State, Protocol>({ … })`.
 * @throws ConfigError if the definition is malformed (see check-actor.ts).
 */
export function defineActor<S, P extends ProtocolOf<P>>(actor: Actor<S, P>): Actor<S, P> {
  checkActor(actor);
  return actor;
}

/** The key under which an actor of the library refers to itself. An actor that spreads it refers to the original. */
export const MODEL: unique symbol = Symbol.for('orrery.model');

/**
 * Defines an actor of the library. Its tests prove that it never changes shared data, so runs skip the guard of custom
 * actors (actor-guard.ts). Use `defineActor` in a copy of a model.
 * @internal
 */
export function defineModel<S, P>(actor: Actor<S, P>): Actor<S, P> {
  checkActor(actor);
  return Object.assign(actor, { [MODEL]: actor });
}

/**
 * Returns an actor with some of its parts replaced by the library's code. It is a model only if the original is one.
 * @internal
 */
export function wrapActor<S, P>(actor: Actor<S, P>, parts: Partial<Actor<S, P>>): Actor<S, P> {
  const wrapped = { ...actor, ...parts };
  return Reflect.get(actor, MODEL) === actor ? defineModel(wrapped) : wrapped;
}
