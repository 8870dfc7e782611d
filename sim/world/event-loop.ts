/** What the engine needs from the runtime of async nodes, which is in sim/async/. */
import type { Node } from './node.ts';

/** The event loop of one incarnation of an async node. */
export interface EventLoop {
  /** Runs a callback of the node, and then all its ticks and promise jobs. */
  turn(callback: () => void): void;
  /** Called for each asynchronous resource that Node creates in a turn. `type` is its name in `node:async_hooks`. */
  resourceCreated(type: string, resource: object): void;
  /** Ends the run after this turn, even if the node catches the error, which is returned. `name` is the function. */
  rejectIo(name: string): Error;
  /** Resets the connections to the peers that a fault affects, and returns their number. */
  resetConnections(isAffected: (peer: Node) => boolean): number;
}

/** A message of a connection. It travels on a stream, even between nodes that otherwise exchange datagrams. */
export abstract class Segment {
  /** Called when the sender's machine gives the segment up. */
  abstract lost(): void;
  /** Called when the segment reaches a node that is down. */
  abstract refused(): void;
}

/** Follows what async nodes do, in the runs that look for a source line or for state that outlives a run. */
export interface AsyncObserver {
  /** Called while the user's code calls the node's API. `data` is the message or value. */
  acted?(node: Node, action: string, data: unknown): void;
  /** Called while the user's code replaces the state that it shows. */
  shown?(node: Node): void;
  /** Called before the code continues that has waited at `site`. */
  resumed?(node: Node, site: Error | undefined): void;
}

/** The key under which the actor of an async node has its `AsyncTraits`. */
export const ASYNC_NODE: unique symbol = Symbol.for('orrery.asyncNode');

export interface AsyncTraits {
  /** False if each boot evaluates the node's own file. */
  readonly isInline: boolean;
  readonly storageErrors: boolean;
}

export const asyncTraitsOf = ({ actor }: Pick<Node, 'actor'>): AsyncTraits | undefined =>
  (actor.spec as { readonly [ASYNC_NODE]?: AsyncTraits })[ASYNC_NODE];
