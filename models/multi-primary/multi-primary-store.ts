/**
 * The client side of a multi-primary store. The client uses one node, and fails over to the next if that node times out
 * or rejects a request. An update with an unknown outcome is not retried on another node, because it could be applied
 * twice.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  ms,
  parsePeriod,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
  type Waitable,
} from '../../sim/internal.ts';
import { applyChange } from '../replication/apply-change.ts';
import type { Change } from '../replication/command.ts';
import { updateId, type KvResult, type KvClientContext, type KvStore } from '../replication/kv-client.ts';
import type { Edit } from './conflict-policy.ts';
import type { MultiPrimaryProtocol } from './settings.ts';

export interface MultiPrimaryStoreOptions {
  /** The nodes that the client may use, in order of preference. */
  readonly nodes: readonly NodeRef<MultiPrimaryProtocol>[];
  /**
   * The timeout for each attempt. It must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * Whether an update is a read-modify-write: the client reads the value, changes it locally, and writes it back whole
   * with the context that it read. Stores with opaque values require this. Otherwise the client sends the change and
   * the node applies it.
   * @defaultValue `false`
   */
  readonly readFirst?: boolean;
}

const MULTI_PRIMARY_STORE_OPTIONS: OptionFields<MultiPrimaryStoreOptions> = {
  nodes: 'a list of nodes',
  timeout: true,
  readFirst: true,
};

/**
 * Creates a `KvStore` adapter through which `kvClient` uses multi-primary nodes. Compare-and-set is rejected.
 * @throws ConfigError if an option is invalid.
 */
export function multiPrimaryStore(options: MultiPrimaryStoreOptions): KvStore {
  checkOptions(options, MULTI_PRIMARY_STORE_OPTIONS, 'multiPrimaryStore');
  const { nodes, timeout = ms(200), readFirst = false } = options;
  if (nodes.length === 0) throw new ConfigError('multiPrimaryStore.nodes', nodes, 'at least one node');
  const deadline = parsePeriod(timeout, 'multiPrimaryStore.timeout');

  /**
   * Calls the node that responded last, then the following nodes until one responds. It retries after an indefinite
   * failure only if `repeats` is true.
   */
  function* atSomeNode<T>(
    ctx: KvClientContext,
    repeats: boolean,
    ask: (node: NodeRef<MultiPrimaryProtocol>) => Waitable<T>,
  ): Flow<{ readonly reply: T; readonly by: NodeRef }> {
    for (let tried = 1; ; tried++) {
      const node = nodes[ctx.state.target % nodes.length] as NodeRef<MultiPrimaryProtocol>;
      try {
        const reply: T = yield* ask(node);
        return { reply, by: node as NodeRef };
      } catch (error) {
        if (!(error instanceof CallError) || tried === nodes.length || !(repeats || error.definite)) throw error;
        ctx.update((state) => void state.target++);
      }
    }
  }

  return {
    *read(key, _operation, ctx): Flow<KvResult> {
      const { reply, by } = yield* atSomeNode(ctx, true, (node) =>
        ctx.call(node, 'read', { key }, { timeout: deadline }),
      );
      return { value: reply.value, by };
    },
    *update(change, _operation, ctx, seq): Flow<KvResult> {
      const name = updateId(ctx, seq);
      const { reply, by } = yield* atSomeNode(ctx, false, function* (node) {
        const edit: Edit = readFirst ? yield* wholeValue(change, node, deadline, ctx) : { change };
        return yield* ctx.call(node, 'edit', { ...edit, ...name }, { timeout: deadline });
      });
      return { applied: reply.applied, by };
    },
  };
}

/** Reads the current value, applies the change locally, and returns an edit that writes the whole result. */
function* wholeValue(
  change: Change,
  node: NodeRef<MultiPrimaryProtocol>,
  deadline: number,
  ctx: KvClientContext,
): Flow<Edit> {
  const { key } = change;
  const { value, context } = yield* ctx.call(node, 'read', { key }, { timeout: deadline });
  const after = applyChange(value, change);
  if (after === undefined) return { change };
  const edit = { change: { f: 'write', key, value: after } } as const;
  return context === undefined ? edit : { ...edit, context };
}
