/**
 * A key store for crypto-shredding. It keeps one encryption key per person. Deleting the key makes that person's data
 * unreadable in all logs and backups.
 *
 * The store only responds once its disk is synced, so a crash neither loses a key that is in use nor restores a deleted
 * one. A forgotten person never gets a new key, so later writes of their data are rejected. Projections keep the data
 * that they have already decrypted until they are rebuilt.
 */
import { checkOptions, defineModel, reject } from '../../sim/internal.ts';
import type { Actor, Context, Flow, OptionFields } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface KeyStoreOptions {
  /**
   * The role of the node.
   * @defaultValue `'keys'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<KeyStoreOptions> = { role: true };

export interface KeyStoreState {
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  broken: boolean;
}

/** The messages of a key store. */
export interface KeyStoreProtocol {
  /** Returns the key of each person, in order. A key is null if it was deleted or never existed. */
  keys(payload: { readonly persons: readonly string[] }): { readonly keys: readonly (string | null)[] };
  /** Returns a person's key, and creates it if necessary. Rejects with `forgotten` if the key was deleted. */
  keyFor(payload: { readonly person: string }): { readonly key: string };
  forget(payload: { readonly person: string }): Record<never, never>;
}

const KEY = 'key/';
const FORGOTTEN = 'forgotten/';

/**
 * Creates a store of per-person encryption keys for crypto-shredding. To erase a person's data, send `forget` to this
 * store and then `rebuild` to each projection.
 *
 * Counters: `made`, `forgotten`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function keyStore(options: KeyStoreOptions = {}): Actor<KeyStoreState, KeyStoreProtocol> {
  checkOptions(options, OPTIONS, 'keyStore');
  return defineModel<KeyStoreState, KeyStoreProtocol>({
    role: options.role ?? 'keys',
    init: () => ({ broken: false }),
    flows: {
      *keys({ persons }, ctx) {
        yield* settled(ctx);
        return { keys: persons.map((person) => ctx.disk.read<string>(KEY + person) ?? null) };
      },
      *keyFor({ person }, ctx) {
        if (ctx.disk.read(FORGOTTEN + person) !== undefined) throw reject('forgotten', `${person} was forgotten`);
        // A key that a crash has torn was never returned to a client, so it is safe to create another one.
        let key = ctx.disk.read<string>(KEY + person);
        if (key === undefined) {
          key = Array.from({ length: 4 }, () => ctx.random.uint32().toString(36)).join('-');
          ctx.disk.write(KEY + person, key);
          ctx.count('made');
        }
        yield* settled(ctx);
        return { key };
      },
      *forget({ person }, ctx) {
        ctx.disk.remove(KEY + person);
        ctx.disk.write(FORGOTTEN + person, true);
        yield* settled(ctx);
        ctx.count('forgotten');
        return {};
      },
    },
  });
}

function* settled(ctx: Context<KeyStoreState>): Flow {
  if (ctx.state.broken) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
  yield* syncOrStop(ctx, (state) => (state.broken = true));
}
