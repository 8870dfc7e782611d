/**
 * A client that keeps shopping carts in a Dynamo-style store (Dynamo paper, sections 4.4 and 6.1). It reads the cart,
 * merges any siblings by taking the union of their items, adds its item, and writes the cart back with the context from
 * the read.
 *
 * Items are unique, so a check can tell which ones were lost. An add is recorded as `ok` if the put was acknowledged,
 * as `fail` if the read failed or every put definitely failed, and as `info` otherwise. Items are never removed. As the
 * paper notes, a removed item would reappear from a sibling that still has it.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { sequentialLoop } from '../base/sequential-loop.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import type { DynamoProtocol } from '../dynamo/dynamo-protocol.ts';

export interface ShopperState {
  /** Identifies this incarnation of the client. */
  session: string;
  /** The number of adds started. */
  items: number;
  /** The index in `nodes` of the node that the client currently uses. */
  target: number;
  /** The number of reads that returned several siblings. */
  merged: number;
  /** The latest acknowledged put, with the version that the coordinator held at the time. */
  latest: { readonly operation: number; readonly key: string; readonly version: unknown } | null;
}

export interface ShopperOptions {
  /** The nodes to send requests to. The client starts with the first and fails over to the next. */
  readonly nodes: readonly NodeRef<DynamoProtocol>[];
  /** The keys of the carts. Each add picks one uniformly at random. */
  readonly carts: readonly string[];
  /**
   * The think time between adds.
   * @defaultValue Exponential with a mean of 150 ms.
   */
  readonly think?: Distribution;
  /**
   * The time on the client's clock after which no add starts.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
  /**
   * The maximum number of attempts for one get or put, at least 1. Each attempt uses the next node.
   * @defaultValue `3`
   */
  readonly attempts?: number;
  /**
   * The timeout for each attempt. Must be positive.
   * @defaultValue `'600ms'`
   */
  readonly timeout?: Duration;
}

const SHOPPER_OPTIONS: OptionFields<ShopperOptions> = {
  nodes: 'a list of nodes',
  carts: 'a list of keys',
  think: true,
  until: true,
  attempts: true,
  timeout: true,
};

type ShopperContext = Context<ShopperState>;

/**
 * Creates a client that adds items to shopping carts in a Dynamo-style store and merges conflicting versions.
 * @throws ConfigError if an option is invalid.
 */
export function shopper(options: ShopperOptions): Actor<ShopperState, Record<never, never>> {
  checkOptions(options, SHOPPER_OPTIONS, 'shopper');
  const { nodes, carts, attempts = 3 } = options;
  if (nodes.length === 0) throw new ConfigError('shopper.nodes', nodes, 'at least one node');
  if (carts.length === 0) throw new ConfigError('shopper.carts', carts, 'at least one cart');
  wholeNumber(attempts, 'shopper.attempts');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'shopper.until');
  const settings = {
    nodes,
    carts,
    attempts,
    timeout: parsePeriod(options.timeout ?? ms(600), 'shopper.timeout'),
  };
  const pause = compile(options.think ?? exponential({ mean: ms(150) }));
  const begin = (session: string): ShopperState => ({ session, items: 0, target: 0, merged: 0, latest: null });
  return defineModel<ShopperState, Record<never, never>>({
    role: 'client',
    init: (ctx) => begin(ctx.self.id),
    recover: (_disk, ctx) => begin(nextIncarnation(ctx)),
    start: (_state, ctx) =>
      ctx.spawn(sequentialLoop({ pause, until }, ctx, () => add(ctx.random.pick(carts), settings, ctx))),
  });
}

interface Settings {
  readonly nodes: readonly NodeRef<DynamoProtocol>[];
  readonly attempts: number;
  readonly timeout: number;
}

/** Adds one item to a cart and records the operation in the history. */
function* add(key: string, settings: Settings, ctx: ShopperContext): Flow {
  const item = ctx.update((state) => `${state.session}.${++state.items}`);
  const id = ctx.invoked({ f: 'add', key, input: item });
  let began = false;
  try {
    for (let turn = 1; ; turn++) {
      const got = yield* ask('get', { key }, settings, ctx);
      if (got.values.length > 1) ctx.update((state) => state.merged++);
      began = true;
      const value = mergeCarts([...got.values, [item]]);
      try {
        const { version } = yield* ask('put', { key, value, context: got.context }, settings, ctx);
        ctx.update((state) => void (state.latest = { operation: id, key, version }));
        ctx.completed(id, 'ok');
        return;
      } catch (error) {
        // Another client wrote first, so read again.
        if (!(error instanceof CallError && error.code === 'version-conflict' && error.definite) || turn === 5)
          throw error;
      }
    }
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.completed(id, began && !error.definite ? 'info' : 'fail', error.code);
  }
}

/** Merges sibling carts into the sorted union of their items. */
export const mergeCarts = (siblings: readonly unknown[]): readonly string[] =>
  [...new Set((siblings as readonly (readonly string[])[]).flat())].toSorted();

type Asked = Pick<DynamoProtocol, 'get' | 'put'>;

/**
 * Sends a request, failing over from node to node. The final error is definite only if every attempt failed definitely.
 */
function* ask<M extends keyof Asked>(
  message: M,
  payload: Parameters<Asked[M]>[0],
  { nodes, attempts, timeout }: Settings,
  ctx: ShopperContext,
): Flow<ReturnType<Asked[M]>> {
  let definite = true;
  for (let n = 1; ; n++) {
    const node = nodes[ctx.state.target] as NodeRef<Asked>;
    try {
      return (yield* ctx.call(node, message, payload as never, { timeout })) as ReturnType<Asked[M]>;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      definite &&= error.definite;
      if (n === attempts || error.code === 'version-conflict')
        throw new CallError(error.kind, error.code, error.message, definite);
      ctx.update((state) => void (state.target = (state.target + 1) % nodes.length));
    }
  }
}
