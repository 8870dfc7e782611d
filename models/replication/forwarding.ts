/**
 * Request forwarding from a follower to the leader. Clients ask for it when they cannot reach a leader that the
 * followers still reach. The followers will not elect another leader in that case, so the clients would be stuck
 * ("partial connectivity": Ng, Haridi and Carbone, "Omni-Paxos: breaking the barriers of partial connectivity", EuroSys
 * 2023).
 */
import type { Context, Flow, Micros, NodeRef } from '../../sim/index.ts';

/** A request that a follower may have to forward to the leader. */
export interface Forwardable {
  /**
   * Asks a follower to forward the request instead of rejecting it. A client sets this after a server has failed to
   * respond.
   */
  readonly passOn?: true;
}

/**
 * Creates a function that serves a client's request locally or, if the client asks for it, forwards it once to the
 * leader with the timeout `deadline`. Errors from either path propagate. `leaderOf` returns the other server that this
 * one believes to be the leader, or '' if there is none.
 */
export function leaderForwarder<S>(nodes: readonly NodeRef[], deadline: Micros, leaderOf: (state: S) => string) {
  type Serve<Q, R> = (request: Q) => Flow<R>;

  function* passedOn<Q extends Forwardable, R>(
    message: string,
    request: Q,
    ctx: Context<S>,
    serve: Serve<Q, R>,
  ): Flow<R> {
    const { passOn: _, ...bare } = request;
    const id = leaderOf(ctx.state);
    const leader = nodes.find((node) => node.id === id);
    if (leader === undefined) return yield* serve(bare as Q);
    return (yield* ctx.forward(leader, message, bare, { timeout: deadline })) as R;
  }

  return <Q extends Forwardable, R>(message: string, request: Q, ctx: Context<S>, serve: Serve<Q, R>): Flow<R> =>
    request.passOn === true ? passedOn(message, request, ctx, serve) : serve(request);
}
