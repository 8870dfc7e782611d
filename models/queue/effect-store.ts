/**
 * A database that records the side effects of consumers, which shows whether a message was processed twice.
 *
 * With `once`, it stores the message id under a unique constraint, in the same transaction as the effect. If several
 * consumers process the same message, only the first takes effect, and the others learn which one that was. This makes
 * the consumers idempotent as a group, across crashes and redeliveries, which local deduplication cannot do. Without
 * `once`, every request takes effect.
 */
import { defineModel, reject, type Actor, type Context, type Flow, byName } from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';

/** A request to apply the side effect of a message. */
export interface Effect {
  /** The id of the message. */
  readonly id: string;
  /** The id of this processing attempt. A retried request uses the same one. */
  readonly by: string;
  /** Whether to skip the effect if the message has already had one. */
  readonly once: boolean;
}

/** The messages of an effect store. */
export interface EffectStoreProtocol {
  /**
   * Applies an effect durably. Returns the attempt whose effect counts, which with `once` is the first one, also on a
   * retry.
   */
  apply(effect: Effect): { readonly by: string };
}

export interface EffectStoreState {
  /** The first attempt that took effect, for each message. */
  first: Record<string, string>;
  effects: number;
  /** The ids of the messages that took effect more than once. */
  again: string[];
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  broken: boolean;
}

const EFFECTS = 'effects';

/** Creates a store for the side effects of consumers, which gives exactly-once processing when they are idempotent. */
export function effectStore(): Actor<EffectStoreState, EffectStoreProtocol> {
  return defineModel<EffectStoreState, EffectStoreProtocol>({
    role: 'store',
    init: emptyStore,
    recover(disk, ctx) {
      const state = emptyStore();
      for (const effect of recoverLog<Effect>(EFFECTS, disk, ctx)) note(state, effect);
      return state;
    },
    flows: { apply },
    phase: (state) => (state.broken ? 'broken' : 'store'),
  });
}

const emptyStore = (): EffectStoreState => ({ first: byName(), effects: 0, again: [], broken: false });

function note(state: EffectStoreState, { id, by }: Effect): void {
  state.effects++;
  if (state.first[id] === undefined) state.first[id] = by;
  else state.again.push(id);
}

function* apply(effect: Effect, ctx: Context<EffectStoreState>): Flow<{ readonly by: string }> {
  const by = ctx.update((state) => {
    if (state.broken) throw reject('disk-failed');
    const known = state.first[effect.id];
    if (known !== undefined && effect.once) return known;
    ctx.disk.append(EFFECTS, effect);
    ctx.narrator?.say(
      `applies the effect of ${effect.id}${known === undefined ? '' : ' again'}${ctx.narrator.forSender}`,
    );
    note(state, effect);
    return effect.by;
  });
  // Sync even for a duplicate, because the original record may not be durable yet.
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  return { by };
}
