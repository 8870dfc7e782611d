/** The client side of a sharded store, which sends all requests to a router. */
import {
  checkOptions,
  ms,
  parseDuration,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import type { Change, StoredValue } from '../replication/command.ts';
import { updateId, type KvClientContext, type KvResult, type KvStore } from '../replication/kv-client.ts';
import type { RouterProtocol } from './shard-protocol.ts';

export interface ShardedStoreOptions {
  /** The router that receives the client's requests. */
  readonly router: NodeRef<RouterProtocol>;
  /**
   * The timeout for each request.
   * @defaultValue `'1500ms'`
   */
  readonly timeout?: Duration;
  /**
   * The value that a read returns for a key that was never written, such as `[]` for sets.
   * @defaultValue `null`
   */
  readonly initial?: StoredValue | null;
}

const SHARDED_STORE_OPTIONS: OptionFields<ShardedStoreOptions> = {
  router: 'the node of a router',
  timeout: true,
  initial: true,
};

/**
 * Creates a `KvStore` adapter that accesses a sharded store through a router.
 * @throws ConfigError if an option is invalid.
 */
export function shardedStore(options: ShardedStoreOptions): KvStore {
  checkOptions(options, SHARDED_STORE_OPTIONS, 'shardedStore');
  const { router, initial = null } = options;
  const deadline = parseDuration(options.timeout ?? ms(1_500), 'shardedStore.timeout');
  const settings: Settings = { router, initial, deadline };
  return {
    read: (key, _operation, ctx) => read(key, settings, ctx),
    update: (change, _operation, ctx, seq) => update(change, seq, settings, ctx),
  };
}

interface Settings extends Required<Pick<ShardedStoreOptions, 'router' | 'initial'>> {
  readonly deadline: Micros;
}

function* read(key: string, { router, initial, deadline }: Settings, ctx: KvClientContext): Flow<KvResult> {
  const { value } = yield* ctx.call(router, 'read', { key }, { timeout: deadline });
  return { value: value ?? initial, by: router };
}

function* update(
  change: Change,
  seq: number | undefined,
  { router, deadline }: Settings,
  ctx: KvClientContext,
): Flow<KvResult> {
  const { applied } = yield* ctx.call(router, 'update', { ...change, ...updateId(ctx, seq) }, { timeout: deadline });
  return { applied, by: router };
}
