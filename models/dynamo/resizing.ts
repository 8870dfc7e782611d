/**
 * Bootstrap and decommission: takes the ring through the phases of ring-plan.ts. Every node drives the change, so it
 * depends on no single one. It waits while a new owner is down, or more than half of the old owners of a range are.
 */
import { copyOf, ms, reject, type Actor, type Flow } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { ownEntries } from '../storage/cell-tables.ts';
import { durable } from '../storage/commit-log.ts';
import type { DynamoProtocol, KeyedCell, RingPlan } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ownersOf, requireServing, type DynamoContext, type DynamoState } from './dynamo-state.ts';
import { gather } from './gather.ts';
import { handOff, keepAll } from './hinted-handoff.ts';
import { callPeer } from './reachability.ts';
import { adoptPlan, changeOf, lastStepOf, PLAN, planOf, ringOfNodes, type RingChange } from './ring-plan.ts';

const RETRY_DELAY = ms(100);

type Handlers = NonNullable<Actor<DynamoState, Pick<DynamoProtocol, 'resize' | 'plan' | 'stream'>>['optionalFlows']>;

export const resizingFlows = (settings: DynamoSettings): Handlers => ({
  *resize({ memberships }, ctx) {
    if (settings.resizing === undefined) throw reject('fixed-ring', 'set the option `resizing`');
    const rings = [settings.members, ...memberships].map(ringOfNodes);
    yield* adoptDurably(
      { rings, step: settings.resizing === 'bootstrap' ? 0 : lastStepOf(rings), loaded: [] },
      settings,
      ctx,
    );
  },
  *plan(plan, ctx) {
    yield* adoptDurably(plan, settings, ctx);
    return planOf(ctx);
  },
  *stream({ plan, node }, ctx) {
    yield* adoptDurably(plan, settings, ctx);
    const { from, to } = changeOf(plan);
    const owns = (key: string, ring: string): boolean => ownersOf(key, { ring }, settings).includes(node);
    return [...ownEntries(ctx.state)]
      .filter(([key]) => owns(key, to) && !owns(key, from))
      .map(([key, { cell }]) => ({ key, cell: copyOf(cell) }));
  },
});

function* adoptDurably(plan: RingPlan, settings: DynamoSettings, ctx: DynamoContext): Flow<void> {
  requireServing(ctx.state);
  adoptPlan(plan, ctx);
  // Gossip about a stable ring must not sync a periodic commit log.
  if (plan.step < lastStepOf(plan.rings)) yield* durable({ ...settings, fsync: 'always' }, ctx);
}

/** Advances the plan while it has changes, and otherwise gossips it. */
export function* followPlan(settings: DynamoSettings, ctx: DynamoContext): Flow {
  for (let cleanedAt = 0; !ctx.state.broken;) {
    const plan = planOf(ctx);
    if (plan.step < lastStepOf(plan.rings)) {
      yield* attempt(advance(plan, settings, ctx));
      if (ctx.state.plan?.step === plan.step) yield* ctx.sleep(RETRY_DELAY);
      continue;
    }
    if (cleanedAt < plan.step) ctx.spawn(handOff(settings, ctx));
    cleanedAt = plan.step;
    ctx.spawn(attempt(exchangePlans(ctx.random.pick(ctx.state.ring.split(' ')), settings, ctx)));
    yield* signalWithin(PLAN, settings.gossipEvery, ctx);
  }
}

function* exchangePlans(node: string, settings: DynamoSettings, ctx: DynamoContext): Flow {
  if (node !== ctx.self.id) adoptPlan(yield* callPeer(node, 'plan', planOf(ctx), settings, ctx), ctx);
}

/** A range that gets new owners. */
interface Move {
  readonly sources: readonly string[];
  readonly receivers: readonly string[];
}

function movesOf({ from, to }: RingChange, { placementOf, replicas }: DynamoSettings): readonly Move[] {
  return placementOf(to).lists.flatMap((list, range) => {
    const sources = placementOf(from).lists[range]?.slice(0, replicas) ?? [];
    const receivers = list.slice(0, replicas).filter((node) => !sources.includes(node));
    return receivers.length === 0 ? [] : { sources, receivers };
  });
}

const sourcesOf = (moves: readonly Move[]): readonly string[] => [...new Set(moves.flatMap(({ sources }) => sources))];

/** Returns whether the nodes include one of every majority of the old owners. */
const overlapsQuorums = (moves: readonly Move[], nodes: readonly string[]): boolean =>
  moves.every(({ sources }) => 2 * sources.filter((node) => nodes.includes(node)).length >= sources.length);

/** Does this node's part of the current phase, and starts the next phase if this one is complete. */
function* advance(plan: RingPlan, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const change = changeOf(plan);
  const moves = movesOf(change, settings);
  if (change.phase === 'loading') {
    const waiting = moves.flatMap(({ receivers }) => receivers).filter((node) => !plan.loaded.includes(node));
    const own = moves.filter(({ receivers }) => receivers.includes(ctx.self.id));
    if (waiting.includes(ctx.self.id)) return yield* load(plan, own, settings, ctx);
    if (waiting.length > 0) return ctx.spawn(attempt(exchangePlans(ctx.random.pick(waiting), settings, ctx)));
  }
  const asks = sourcesOf(moves).map((node) => ({ node, flow: exchangePlans(node, settings, ctx) }));
  yield* gather(asks, (nodes) => overlapsQuorums(moves, nodes), settings.maxWait, ctx);
  adoptPlan({ ...plan, step: plan.step + 1, loaded: [] }, ctx);
}

/** Returns the cells of the ranges that this node gains, from all of their old owners that respond. */
function* gainedCells(
  plan: RingPlan,
  moves: readonly Move[],
  settings: DynamoSettings,
  ctx: DynamoContext,
): Flow<readonly KeyedCell[]> {
  const request = { plan, node: ctx.self.id };
  const sources = sourcesOf(moves);
  const replies = yield* ctx.all(sources.map((one) => attempt(callPeer(one, 'stream', request, settings, ctx))));
  const responders = sources.filter((_, i) => replies[i] !== undefined);
  if (!overlapsQuorums(moves, responders)) throw reject('no-quorum', 'too few of the old owners responded');
  return replies.flatMap((reply) => reply ?? []);
}

/** Streams the ranges that this node gains. They arrive at the end of the transfer, so their sources must last until then. */
function* load(plan: RingPlan, moves: readonly Move[], settings: DynamoSettings, ctx: DynamoContext): Flow<void> {
  const keys = new Set((yield* gainedCells(plan, moves, settings, ctx)).map(({ key }) => key)).size;
  yield* ctx.sleep(Math.round(keys * settings.streamingTime));
  yield* keepAll(yield* gainedCells(plan, moves, settings, ctx), { ...settings, fsync: 'always' }, ctx);
  ctx.count('keys streamed', keys);
  adoptPlan({ ...plan, loaded: [ctx.self.id] }, ctx);
  for (const source of sourcesOf(moves)) ctx.spawn(attempt(exchangePlans(source, settings, ctx)));
}
