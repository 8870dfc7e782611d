/** The options of a client, and the types of the requests that it sends. */
import { type CallError, type OptionFields } from '../../sim/internal.ts';
import type { Context, Duration, MessageOf, NodeRef, Payload, RandomSource, RetryPolicy } from '../../sim/index.ts';
import type { ClientState, ScheduledOperation } from './client-state.ts';
import type { Routing } from './routing.ts';
import type { Policy } from '../resilience/policy.ts';
import type { RetryBudgetOptions } from '../resilience/retry-budget.ts';
import type { RetryConcurrencyOptions } from '../resilience/retry-concurrency.ts';
import type { TargetLocator } from './target-locator.ts';
import type { Workload } from './workload.ts';

/** The request that an operation sends, and how the history records it. */
export type RequestOf<P> = {
  [M in MessageOf<P>]: {
    readonly message: M;
    readonly payload: Payload<P, M>;
    /**
     * The name of the operation in the history.
     * @defaultValue The message name.
     */
    readonly f?: string;
    readonly key?: string;
    readonly input?: unknown;
    /** The names of the shards that hold the key. */
    readonly shards?: readonly string[];
    /** The node to send this request to, overriding the client's targets. */
    readonly target?: NodeRef<P>;
  };
}[MessageOf<P>];

/** The outcome and output that the history records for a response. */
export interface OperationOutcome {
  readonly outcome: 'ok' | 'fail';
  readonly output?: unknown;
}

/**
 * Generates the request for operation `n`. `draws` depends only on `n`, not on other operations. `intended` has the
 * scheduled start time and the trace entry, if any.
 */
export type OperationSource<P> = (
  ctx: Context<ClientState>,
  n: number,
  draws: RandomSource,
  intended: ScheduledOperation,
) => RequestOf<P>;

export interface ClientOptions<P> {
  /** The node or nodes to send operations to, or a locator such as `resolvedName(…)`. With several, `routing` selects one. */
  readonly target: NodeRef<P> | readonly NodeRef<P>[] | TargetLocator<P>;
  /** The schedule of operations: `openLoop(…)` or `closedLoop(…)`. */
  readonly workload: Workload;
  /** Generates the request for each operation. Operation numbers increase. */
  readonly operation: OperationSource<P>;
  /**
   * Maps a response to the outcome and output in the history.
   * @defaultValue `ok`, with the response as the output.
   */
  readonly outcome?: (reply: unknown, request: RequestOf<P>, ctx?: Context<ClientState>) => OperationOutcome;
  /**
   * How to select among several targets. See `Routing`.
   * @defaultValue `'rotate'`
   */
  readonly routing?: Routing;
  /**
   * Returns the node that an error redirects to, such as the leader named in its detail. The next attempt goes there.
   */
  readonly redirect?: (error: CallError) => NodeRef<P> | undefined;
  /**
   * The timeout for each attempt, on the client's clock. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The timeout for a whole operation, including all attempts and backoff. Must be positive.
   * @defaultValue No limit.
   */
  readonly overallTimeout?: Duration;
  /**
   * The retry policy, such as `fullJitter()`.
   * @defaultValue No retries.
   */
  readonly retry?: RetryPolicy;
  /**
   * The resilience policies that wrap each attempt, outermost first. Their own retries and hedges go to the targets
   * after the attempt's target. The client's `retry` applies outside all of them.
   * @defaultValue None.
   */
  readonly policies?: readonly Policy[];
  /**
   * Whether to send each attempt's remaining time as `within` (deadline propagation).
   * @defaultValue `false`
   */
  readonly propagates?: boolean;
  /**
   * Whether to send the server a cancellation when a policy abandons a request.
   * @defaultValue `false`
   */
  readonly cancels?: boolean;
  /**
   * A retry budget, which limits this client's retries to a fraction of its requests.
   * @defaultValue No limit.
   */
  readonly budget?: RetryBudgetOptions;
  /**
   * Limits the retries in progress, like Envoy's retry budget.
   * @defaultValue No limit.
   */
  readonly retryConcurrency?: RetryConcurrencyOptions;
  /**
   * Whether to record the history. Set it to false for runs with millions of operations, which then keep only metrics.
   * @defaultValue `true`
   */
  readonly record?: boolean;
  /**
   * The warm-up period. Operations scheduled before this time on the client's clock are excluded from `latency`.
   * @defaultValue `0`
   */
  readonly warmUp?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'client'`
   */
  readonly role?: string;
}

export const CLIENT_OPTIONS: OptionFields<ClientOptions<never>> = {
  target: 'a node, or a list of at least one',
  workload: 'a workload, such as closedLoop(…)',
  operation: 'a function that returns the request to send',
  outcome: true,
  routing: true,
  redirect: true,
  timeout: true,
  overallTimeout: true,
  retry: true,
  policies: true,
  propagates: true,
  cancels: true,
  budget: true,
  retryConcurrency: true,
  record: true,
  warmUp: true,
  role: true,
};
