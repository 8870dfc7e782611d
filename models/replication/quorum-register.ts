/**
 * A replica of registers that clients read and write through quorums (quorum-store.ts is the client side).
 *
 * For each key it keeps the value with the highest stamp, and acknowledges a `store` once that is on disk. Stamps alone
 * determine the order, so there is no leader and no clock, and any number of clients may write. `store` is idempotent
 * and commutative, so loss, duplication, reordering and retries are harmless.
 */
import {
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  reject,
  type Actor,
  type OptionFields,
  byName,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { StoredValue } from './command.ts';

/** The logical timestamp of a write, ordered by counter and then by writer. */
export interface Stamp {
  readonly counter: number;
  /** The writer's session, or '' for a key that was never written. */
  readonly writer: string;
}

/** A register's value and the stamp of the write that stored it. */
export interface Stamped {
  readonly stamp: Stamp;
  /** The value, or null if the key was never written. */
  readonly value: StoredValue | null;
}

/** The initial value of a register, which is older than every write. */
export const UNWRITTEN: Stamped = Object.freeze({ stamp: Object.freeze({ counter: 0, writer: '' }), value: null });

/** Returns whether stamp `a` is later than stamp `b`. */
export const isLater = (a: Stamp, b: Stamp): boolean =>
  a.counter > b.counter || (a.counter === b.counter && a.writer > b.writer);

export interface RegisterReplicaProtocol {
  fetch(request: { readonly key: string }): Stamped;
  store(request: { readonly key: string } & Stamped): void;
}

export interface RegisterReplicaState {
  cells: Record<string, Stamped>;
  /** The latest durable stamp of each key. */
  synced: Record<string, Stamp>;
  /** Whether an fsync has failed. The replica then rejects all requests until it restarts. */
  broken: boolean;
}

export interface RegisterReplicaOptions {
  /**
   * Whether a write is acknowledged only after it is on disk. If false, a crash can lose acknowledged writes.
   * @defaultValue `true`
   */
  readonly fsync?: boolean;
}

const REGISTER_REPLICA_OPTIONS: OptionFields<RegisterReplicaOptions> = { fsync: 'true or false' };

const FILE = 'cells';

const copyOfStamp = ({ counter, writer }: Stamp): Stamp => ({ counter, writer });

/**
 * Creates a replica of a quorum register, which keeps the value with the highest stamp for each key. Clients use it
 * through `quorumStore`.
 * @throws ConfigError if an option is invalid.
 */
export function registerReplica(
  options: RegisterReplicaOptions = {},
): Actor<RegisterReplicaState, RegisterReplicaProtocol> {
  checkOptions(options, REGISTER_REPLICA_OPTIONS, 'registerReplica');
  const { fsync = true } = options;
  if (typeof fsync !== 'boolean') throw new ConfigError('registerReplica.fsync', fsync, 'true or false');
  return defineModel<RegisterReplicaState, RegisterReplicaProtocol>({
    role: 'replica',
    init: () => ({ cells: byName(), synced: byName(), broken: false }),
    recover(disk, ctx) {
      const cells: Record<string, Stamped> = byName();
      for (const { key, stamp, value } of recoverLog<{ key: string } & Stamped>(FILE, disk, ctx))
        if (isLater(stamp, cells[key]?.stamp ?? UNWRITTEN.stamp)) cells[key] = { stamp, value };
      const synced = byName(
        Object.fromEntries(Object.entries(cells).map(([key, { stamp }]) => [key, copyOfStamp(stamp)])),
      );
      return { cells, synced, broken: false };
    },
    on: {
      fetch(state, { key }) {
        if (state.broken) throw reject('disk-failed');
        const { stamp, value } = state.cells[key] ?? UNWRITTEN;
        return { stamp: copyOfStamp(stamp), value: copyOf(value) };
      },
    },
    flows: {
      *store({ key, stamp, value }, ctx) {
        ctx.update((state) => {
          if (state.broken) throw reject('disk-failed');
          if (!isLater(stamp, state.cells[key]?.stamp ?? UNWRITTEN.stamp)) return;
          ctx.disk.append(FILE, { key, stamp, value });
          state.cells[key] = { stamp: copyOfStamp(stamp), value: copyOf(value) };
        });
        // Sync even if the stamp was already known, because it may not be on disk yet.
        if (!fsync) return;
        yield* syncOrStop(ctx, (state) => void (state.broken = true));
        ctx.update(({ synced }) => {
          if (isLater(stamp, synced[key] ?? UNWRITTEN.stamp)) synced[key] = copyOfStamp(stamp);
        });
      },
    },
    phase: (state) => (state.broken ? 'broken' : 'replica'),
  });
}
