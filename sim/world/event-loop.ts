/** What the engine needs from the runtime of async nodes, which is in sim/async/. */
import type { Micros } from '../base/time.ts';
import type { Node } from './nodes/node.ts';

/** The event loop of one incarnation of an async node. */
export interface EventLoop {
  /** Absent until the node calls `node.show`. */
  readonly shown: unknown;
  readonly process: {
    /** Whether the code that is still running belongs to a process that has exited, so that it must have no effect. */
    readonly hasExited: boolean;
    /** Ends the process or the run, and returns the error that unwinds the stack. `call` is the text of the call. */
    exit(call: string, code: unknown): Error;
    kill(pid: unknown, signal: unknown): true;
  };
  /** Whether the node has so far only read its state from storage, so that its changes belong to its boot. */
  readonly isLoading: boolean;
  /** Whether its last turn has ended and has been recorded. Its state cannot change until the next one. */
  readonly isIdle: boolean;
  /** Runs a callback of the node, and then all its ticks and promise jobs. */
  turn(callback: () => void): void;
  /** Called for each asynchronous resource that Node creates in a turn. `type` is its name in `node:async_hooks`. */
  resourceCreated(type: string, resource: object): void;
  /** Ends the run after this turn, even if the node catches the error, which is returned. `name` is the function. */
  rejectIo(name: string, remedy?: string): Error;
  /** Called just before SIGKILL ends the process. */
  readonly onKill: (() => void) | undefined;
  /** Resets the connections to the peers that a fault affects, and returns their number. */
  resetConnections(isAffected: (peer: Node) => boolean): number;
}

/** The field of an HTTP request or response, on its way through models, that has what reports show of it. */
export const SHOWN = 'orrery:http';

/** A message of a connection. It travels on a stream, even between nodes that otherwise exchange datagrams. */
export abstract class Segment {
  /** Its sender retransmits it until then. It is 0 if the stream decides. */
  abstract readonly keptUntil: Micros;
  /** False once its sender has closed the connection. */
  abstract readonly isAwaited: boolean;
  /** Called when the sender's machine gives the segment up. */
  abstract lost(): void;
  /** Called when the segment reaches a node that is down. */
  abstract refused(): void;
}

/** A property of the global object or of a built-in one, as it was before a run changed it. */
export interface Global {
  readonly owner: object;
  readonly key: string | symbol;
  readonly before: PropertyDescriptor | undefined;
}

/** The keys are names such as `globalThis.cache` or `BigInt.prototype.toJSON`. */
export type Globals = Map<string, Global>;

/** Follows what async nodes do, in the runs that look for a source line or for state that outlives a run. */
export interface AsyncObserver {
  /** The run adds the globals that it changes. */
  readonly changedGlobals?: Globals;
  /** The globals of which each boot gets its own, starting from the earlier value. The run removes those that no node sets. */
  readonly ownGlobals?: Globals;
  /** Called while the user's code calls the node's API. `data` is the message or value. */
  acted?(node: Node, action: string, data: unknown): void;
  /** Called while the user's code replaces the state that it shows. */
  shown?(node: Node): void;
  /** Called before the code continues that has waited at `site`. */
  resumed?(node: Node, site: Error | undefined): void;
  /** Called before the user's handler of a message or an event runs. */
  handles?(node: Node, handler: object): void;
}

/** The key under which the actor of an async node has its `AsyncTraits`. */
export const ASYNC_NODE: unique symbol = Symbol.for('orrery.asyncNode');

export interface AsyncTraits {
  /** False if each boot evaluates the node's own file. */
  readonly isInline: boolean;
  /** The node's function or file, as the scenario has given it. */
  readonly main?: unknown;
  readonly isExercise?: true;
  /** Whether `process.exit` ends only the node. */
  readonly mayExit: boolean;
}

export const EXERCISE_FILE_FORM =
  "Make setUp the default export of a file, which each run evaluates again with its imports: main: './set-up.ts'";

export const asyncTraitsOf = ({ actor }: Pick<Node, 'actor'>): AsyncTraits | undefined =>
  (actor.spec as { readonly [ASYNC_NODE]?: AsyncTraits })[ASYNC_NODE];

/** Returns whether a running async node has not called `node.show`. Its state is then an empty object. */
export const showsNothing = ({ eventLoop }: Pick<Node, 'eventLoop'>): boolean =>
  eventLoop !== undefined && eventLoop.shown === undefined;
