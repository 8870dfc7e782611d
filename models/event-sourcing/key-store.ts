/**
 * Keeps a key for each person, and throws it away when the person is to be forgotten: then nobody reads what logs and their copies say of them.
 *
 * An answer comes when the disk has it: no event is sealed with a key that a crash takes back, and no key returns. Who was forgotten gets no new one, so
 * that what is written later by mistake is refused. Views hold what they have read until they are built anew.
 */
import { checkOptions, defineActor, reject } from '../../sim/index.ts';
import type { Actor, Context, Flow, OptionFields } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';

export interface KeyStoreOptions {
  /** Default `keys`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<KeyStoreOptions> = { role: true };

export interface KeyStoreState {
  /** The disk has failed to sync: nothing is answered until a restart. */
  broken: boolean;
}

export interface KeyStoreProtocol {
  /** In the order of the persons; null: thrown away, or never there. */
  keys(payload: { readonly persons: readonly string[] }): { readonly keys: readonly (string | null)[] };
  /** A person's key, made when there is none. Refused with `forgotten`. */
  keyFor(payload: { readonly person: string }): { readonly key: string };
  forget(payload: { readonly person: string }): Record<never, never>;
}

const [KEY, FORGOTTEN] = ['key/', 'forgotten/'];

/** Counters: made, forgotten. Throws ConfigError. */
export function keyStore(options: KeyStoreOptions = {}): Actor<KeyStoreState, KeyStoreProtocol> {
  checkOptions(options, OPTIONS, 'keyStore');
  return defineActor<KeyStoreState, KeyStoreProtocol>({
    role: options.role ?? 'keys',
    init: () => ({ broken: false }),
    flows: {
      *keys({ persons }, ctx) {
        yield* settled(ctx);
        return { keys: persons.map((person) => ctx.disk.read<string>(KEY + person) ?? null) };
      },
      *keyFor({ person }, ctx) {
        if (ctx.disk.read(FORGOTTEN + person) !== undefined) throw reject('forgotten', `${person} was forgotten`);
        // A record that a crash has torn was told to nobody, so another key can take its place.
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
