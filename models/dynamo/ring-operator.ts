/**
 * An operator that adds nodes to a Dynamo ring and removes them on a schedule. It retries each change until a node
 * accepts it.
 */
import {
  ConfigError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { succeeds } from '../base/attempt.ts';
import type { DynamoProtocol } from './dynamo-protocol.ts';
import type { MemberStatus } from './membership.ts';

/** A scheduled change to the ring's membership. */
export interface RingStep {
  /** The start time on the operator's clock. The step is delayed if the previous one has not finished. */
  readonly at: Duration;
  /** The name of the node that joins or leaves. */
  readonly node: string;
  /** `in` to join, or `out` to leave permanently. */
  readonly status: MemberStatus;
}

export interface RingOperatorOptions {
  /** The nodes that accept membership changes. Each attempt uses a random one. */
  readonly nodes: readonly NodeRef<DynamoProtocol>[];
  /** The membership changes to make, in order. */
  readonly steps: readonly RingStep[];
}

const RING_OPERATOR_OPTIONS: OptionFields<RingOperatorOptions> = { nodes: 'a list of nodes', steps: 'a list of steps' };

export interface RingOperatorState {
  /** The number of completed steps. */
  done: number;
}

/**
 * Creates an operator that adds nodes to a Dynamo ring and removes them on a schedule.
 * @throws ConfigError if an option is invalid.
 */
export function ringOperator(options: RingOperatorOptions): Actor<RingOperatorState, Record<never, never>> {
  checkOptions(options, RING_OPERATOR_OPTIONS, 'ringOperator');
  const { nodes, steps } = options;
  if (nodes.length === 0) throw new ConfigError('ringOperator.nodes', nodes, 'at least one node');
  for (const [i, { status }] of steps.entries()) oneOf(status, ['in', 'out'], `ringOperator.steps[${i}].status`);
  const due = steps.map(({ at }, i) => parseDuration(at, `ringOperator.steps[${i}].at`));
  return defineModel<RingOperatorState, Record<never, never>>({
    role: 'operator',
    init: () => ({ done: 0 }),
    start: (_state, ctx) =>
      ctx.spawn(
        (function* work(): Flow {
          for (const [i, step] of steps.entries()) {
            yield* ctx.sleep(Math.max(0, (due[i] as number) - ctx.clock.monotonic));
            while (!(yield* order(step, nodes, ctx))) yield* ctx.sleep(ms(50));
            ctx.update((state) => state.done++);
          }
        })(),
      ),
    phase: ({ done }) => (done === steps.length ? 'done' : `step ${done + 1}`),
  });
}

function* order(
  { node, status }: RingStep,
  nodes: readonly NodeRef<DynamoProtocol>[],
  ctx: Context<RingOperatorState>,
): Flow<boolean> {
  return yield* succeeds(ctx.call(ctx.random.pick(nodes), 'change', { node, status }, { timeout: ms(500) }));
}
