/** The interface of counting methods, by which a gateway makes a rate limiting decision in a shared store. */
import type { Context, Flow, Micros, NodeRef } from '../../sim/index.ts';
import type { Decision, GateState } from './gate.ts';
import type { LimitStoreProtocol } from './limit-store.ts';

/** The key and cost of a request to count. */
export interface CountedRequest {
  readonly key: string;
  readonly cost: number;
  /** With several stores, the number of failovers that the gateway knows of. */
  readonly epoch?: number;
}

export interface Counting {
  readonly name: string;
  /**
   * Decides by calling the store, with `timeout` for each call.
   * @throws CallError if the store does not respond.
   */
  decide(
    counted: CountedRequest,
    store: NodeRef<LimitStoreProtocol>,
    timeout: Micros,
    ctx: Context<GateState>,
  ): Flow<Decision>;
}
