/**
 * View changes for group membership with a primary component (Ricciardi and Birman, "Using process groups to implement
 * failure detection in asynchronous environments", PODC 1991). The flush is that of virtual synchrony (Birman and
 * Joseph, 1987).
 *
 * One member proposes a view. Each member of the new view agrees, to one successor at a time, and stops accepting
 * writes. The proposer merges their sets, and all members install the result with the view. Every member of the old
 * view had every acknowledged write, so any member that carries over preserves them.
 *
 * A view may be installed at some members while others, which agreed to it, are cut off. The first group could shrink
 * it further while the second, still in the old view, forms a different successor. To prevent this, a member that has
 * agreed to one view agrees to another only if that one includes a surviving side of the first. The rest of the first
 * view then cannot survive. These are the ambiguous sessions of Yeger Lotem, Keidar and Dolev, "Dynamic voting for
 * consistent primary components", PODC 1997. Here, none is discarded until a view is installed.
 */
import { CallError, copyOf, reject, type Flow, byName } from '../../sim/index.ts';
import { synced, writeMeta, writeSets, written } from './member-disk.ts';
import { nodeNamed, type MemberSettings, type Reconciliation } from './member-settings.ts';
import {
  promised,
  type Holdings,
  type Installation,
  type MemberContext,
  type MemberState,
  type Proposal,
  type Sets,
  type View,
} from './member-state.ts';
import { isMajority } from './keep-majority.ts';
import { attemptsOf, isSameView, isWhole, survivesAll, splitsOf, type ViewSplit } from './sides.ts';

/** Tries to install a view of these members. A failure is ignored, because the next heartbeat retries. */
export function* changeView(
  kept: readonly string[],
  joining: readonly string[],
  settings: MemberSettings,
  ctx: MemberContext,
): Flow {
  try {
    const base = copyOf(ctx.state.view);
    const members = [...kept, ...joining];
    const instead = copyOf(attemptsOf(kept, ctx.state, ctx.self.id)) as readonly View[];
    yield* askArbiter(splitsOf(base, kept, instead, members), settings, ctx);
    const view = nextView(members, ctx);
    const proposal: Proposal = { base: base.epoch, kept: [...kept], instead, view };
    const answers = yield* ctx.all<Holdings>(
      members.map((name) =>
        name === ctx.self.id
          ? agree(proposal, settings, ctx)
          : ctx.call(nodeNamed(settings, name), 'propose', proposal, { timeout: settings.attempt }),
      ),
    );
    const brought = together(answers.slice(0, kept.length), answers.slice(kept.length), settings.reconcile);
    const installation: Installation = { view, ...brought };
    yield* install(installation, ctx);
    const others = members.filter((name) => name !== ctx.self.id);
    yield* ctx.all(
      others.map((name) =>
        ctx.call(nodeNamed(settings, name), 'install', copyOf(installation), { timeout: settings.attempt }),
      ),
    );
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  } finally {
    ctx.update((state) => {
      state.changing = false;
    });
  }
}

/**
 * Returns the view to propose. If every member at the latest epoch agreed to this same view, it is proposed again,
 * because a member that has installed it would reject a similar new one. Otherwise the epoch increases.
 */
function nextView(members: readonly string[], { self, state }: MemberContext): View {
  const heard = members.flatMap((name) => (name === self.id ? state : state.peers[name]) ?? []);
  const latest = Math.max(...heard.map(promised));
  const again = { epoch: latest, members };
  const isAgain = heard.every((one) => promised(one) < latest || one.attempts.some((view) => isSameView(view, again)));
  return isAgain ? again : { epoch: latest + 1, members };
}

function* askArbiter(
  splits: readonly ViewSplit[],
  { resolver: { arbiter }, attempt }: MemberSettings,
  ctx: MemberContext,
): Flow {
  const parts = splits.filter((split) => !isWhole(split));
  if (arbiter === undefined || parts.length === 0) return;
  if (!parts.every(isMajority)) yield* ctx.sleep(arbiter.minorityDelay);
  for (const { epoch, side } of parts)
    yield* ctx.call(arbiter.node, 'acquire', { epoch, side: [...side] }, { timeout: attempt });
}

/**
 * Agrees to a successor of this member's view. Rejects a second successor unless it has a higher epoch and safely
 * replaces the first.
 */
export function* agree(proposal: Proposal, settings: MemberSettings, ctx: MemberContext): Flow<Holdings> {
  const { base, kept, view } = proposal;
  written(ctx, (state) => {
    const { role, attempts } = state;
    if (role === 'stopped') throw reject('stopped', `${ctx.self.id} has to be restarted`);
    const last = attempts.at(-1);
    const isAgain = last !== undefined && isSameView(last, view);
    if (view.epoch <= promised(state) && !isAgain)
      throw reject('promised', `${ctx.self.id} has agreed to ${promised(state)}`);
    const isKept = kept.includes(ctx.self.id);
    if (isKept === (role === 'joining') || (isKept && !mayFollow(state, proposal, settings))) {
      throw reject('other-view', `${ctx.self.id} is in view ${state.view.epoch}, not in ${base}`);
    }
    if (!isAgain) writeMeta(state, { view: state.view, attempts: [...attempts, view] }, ctx);
  });
  yield* synced(ctx);
  const { sets, touchedAt } = ctx.state;
  return { sets: copyOf(sets) as Sets, touchedAt: copyOf(touchedAt) };
}

/**
 * Returns whether a kept member may agree to the proposal. Joining members skip this check, because they have abandoned
 * their view and its attempts.
 */
function mayFollow(
  { view: own, attempts }: MemberState,
  { base, kept, instead, view }: Proposal,
  { resolver }: MemberSettings,
): boolean {
  return (
    base === own.epoch &&
    attempts.every((one) => instead.some((other) => isSameView(one, other))) &&
    survivesAll(splitsOf(own, kept, attempts, view.members), resolver)
  );
}

/** Installs the new view, if it is the last one that this member agreed to. */
export function* install(
  { view, sets, touchedAt }: Installation,
  ctx: MemberContext,
): Flow<{ readonly epoch: number }> {
  const superseded = (): void => {
    if (ctx.state.role === 'stopped') throw reject('stopped', `${ctx.self.id} has to be restarted`);
    const last = promised(ctx.state);
    if (last !== view.epoch) throw reject('superseded', `${ctx.self.id} has agreed to ${last}`);
  };
  superseded();
  if (ctx.state.view.epoch === view.epoch) return { epoch: view.epoch };
  // Write the sets first, so that a crash never leaves a view without its elements.
  written(ctx, () => writeSets(view.epoch, { sets: copyOf(sets) as Sets, touchedAt: copyOf(touchedAt) }, ctx));
  yield* synced(ctx);
  superseded();
  written(ctx, (state) => {
    writeMeta(state, { view, attempts: [] }, ctx);
    state.sets = copyOf(sets) as Sets;
    state.touchedAt = copyOf(touchedAt);
    state.role = 'member';
  });
  yield* synced(ctx);
  return { epoch: view.epoch };
}

/**
 * Returns the data of the new view: the union of the kept members' sets, plus what the reconciliation policy keeps from
 * joining members.
 */
function together(kept: readonly Holdings[], joining: readonly Holdings[], reconcile: Reconciliation): Holdings {
  const sets: Sets = {};
  const touchedAt: Record<string, number> = byName();
  const unite = (one: Holdings, key: string): void => {
    sets[key] = byName({ ...sets[key], ...one.sets[key] });
    touchedAt[key] = Math.max(touchedAt[key] ?? 0, one.touchedAt[key] ?? 0);
  };
  for (const one of kept) for (const key of Object.keys(one.sets)) unite(one, key);
  if (reconcile === 'discard') return { sets, touchedAt };
  for (const one of joining) {
    for (const key of Object.keys(one.sets)) {
      if (reconcile === 'latest') {
        if ((one.touchedAt[key] ?? 0) <= (touchedAt[key] ?? 0)) continue;
        delete sets[key];
      }
      unite(one, key);
    }
  }
  return { sets, touchedAt };
}
