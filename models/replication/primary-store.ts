/**
 * The client side of a primary-replica store: finds the primary, follows redirects and retries.
 *
 * Retries are safe, because each update carries a session and a sequence number and is applied once. If the call fails
 * after any attempt had an indefinite outcome, the overall outcome is indefinite too.
 */
import { checkOptions } from '../../sim/index.ts';
import type { ReplicatedKvProtocol } from './command.ts';
import { updateId, type KvStore } from './kv-client.ts';
import { LEADER_CALL_OPTIONS, callLeader, leaderCallSettings, type LeaderCallOptions } from './leader-call.ts';

export type PrimaryStoreOptions = LeaderCallOptions<ReplicatedKvProtocol>;

/**
 * Creates a `KvStore` adapter that sends requests to the current primary of a primary-replica group, and retries during
 * a failover.
 * @throws ConfigError if an option is invalid.
 */
export function primaryStore(options: PrimaryStoreOptions): KvStore {
  checkOptions(options, LEADER_CALL_OPTIONS, 'primaryStore');
  const settings = leaderCallSettings(options, 'primaryStore');
  return {
    *read(key, _operation, ctx) {
      const { reply, by } = yield* callLeader(settings, ctx, (node, deadline, passing) =>
        ctx.call(node, 'read', { key, ...passing }, { timeout: deadline }),
      );
      return { value: reply.value, by };
    },
    *update(change, _operation, ctx, seq) {
      const command = { ...change, ...updateId(ctx, seq) };
      const { reply, by } = yield* callLeader(settings, ctx, (node, deadline, passing) =>
        ctx.call(node, 'update', { ...command, ...passing }, { timeout: deadline }),
      );
      return { applied: reply.applied, by };
    },
  };
}
