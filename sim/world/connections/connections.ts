/**
 * The idle connections that pools keep to nodes with a connection limit. Like a kernel's sockets, they are outside the
 * state of both processes.
 *
 * A pool opens a connection when it has no idle one to the node, and keeps it after a successful call. A call that fails
 * or times out closes its connection. All of them close when either process ends, or when the link is reset.
 *
 * Simplified: an idle connection never expires, and the peer notices a close at once, even across a partition.
 */
import type { NodeRef } from '../actors/actor.ts';
import type { CallOp } from '../calls/call.ts';
import type { Node } from '../nodes/node.ts';

interface ConnectionPool {
  readonly size: number;
  /** The connections that are taken from the pool but carry no call. They are idle at the callee, but cannot be reused. */
  held: number;
}

/** A limit of at least this many connections stands for no limit. */
const UNLIMITED_CONNECTIONS = 1_000_000_000;

export class Connections {
  readonly #node: Node;
  /** The pools of this node, by the index of the callee. */
  readonly #pools = new Map<number, ConnectionPool>();
  #isRunning = true;
  /** The idle connections to this node, by caller. */
  readonly #idleByCaller = new Map<Node, number>();
  #idle = 0;
  #active = 0;
  #limit: number | undefined = undefined;

  constructor(node: Node) {
    this.#node = node;
  }

  /** The number of idle connections to this node. */
  get idle(): number {
    return this.#idle;
  }

  /** Returns this node's pool for the instances of a callee, and creates it on first use. */
  poolTo(callees: readonly NodeRef[], size: number): ConnectionPool {
    const known = this.#pools.get((callees[0] as NodeRef).index);
    if (known !== undefined) return known;
    const pool = { size, held: 0 };
    if (this.#isRunning) for (const { index } of callees) this.#pools.set(index, pool);
    return pool;
  }

  /** Closes the pools of an instance that is replaced or stopped. A stopped one keeps no connections until it runs again. */
  closePools(isRunning: boolean): void {
    this.#isRunning = isRunning;
    for (const index of this.#pools.keys()) {
      const callee = this.#node.world.nodes[index]?.connections;
      if (callee !== undefined) callee.#setIdle(this.#node, 0);
    }
    this.#pools.clear();
  }

  /** Reports this node's limit, and the number of its connections that carry a request or a transaction. */
  setActive(active: number, limit: number): void {
    if (limit >= UNLIMITED_CONNECTIONS) return;
    this.#active = active;
    this.#limit = limit;
    this.#measure();
  }

  /** Takes an idle connection for a request that has arrived, which leaves room for it under the limit. */
  reuse({ callerNode }: CallOp): void {
    if (this.#idle === 0) return;
    const caller = callerNode as Node;
    const idle = this.#idleByCaller.get(caller) ?? 0;
    if (idle > (this.#poolOf(caller)?.held ?? 0)) this.#setIdle(caller, idle - 1);
  }

  /** Keeps the connection of a call that this node has served, if it belongs to a pool. */
  keep(call: CallOp): void {
    const caller = call.callerNode as Node;
    const pool = this.#poolOf(caller);
    if (pool === undefined || !call.waiting || call.life !== caller.life) return;
    if (this.#active + this.#idle < (this.#limit ?? 0))
      this.#setIdle(caller, Math.min(pool.size, (this.#idleByCaller.get(caller) ?? 0) + 1));
  }

  /** Closes the idle connections from some callers. */
  closeIdle(isAffected: (caller: Node) => boolean): void {
    for (const caller of this.#idleByCaller.keys()) if (isAffected(caller)) this.#setIdle(caller, 0);
  }

  /** Closes all connections from and to a process that has ended. */
  reset(): void {
    this.#active = 0;
    this.closePools(true);
    this.closeIdle(() => true);
  }

  #poolOf({ connections }: Node): ConnectionPool | undefined {
    return connections === undefined ? undefined : connections.#pools.get(this.#node.index);
  }

  #setIdle(caller: Node, count: number): void {
    this.#idle += count - (this.#idleByCaller.get(caller) ?? 0);
    this.#idleByCaller.set(caller, count);
    this.#measure();
  }

  #measure(): void {
    if (this.#limit === undefined) return;
    const meter = this.#node.meters.resource('connection limit', this.#limit);
    meter.setBusy(this.#active + this.#idle);
    meter.setIdle(this.#idle);
  }
}
