/**
 * The write path (Dynamo, sections 4.3–4.6). Any node accepts a put. Unless it is one of the key's target nodes, it
 * forwards the put to the nearest reachable one.
 *
 * That node, the coordinator, creates the new version and writes it to its own disk before it tells other nodes, so
 * that no version is issued twice. It responds once W nodes, including itself, have stored the cell durably. The whole
 * cell is replicated, including siblings (dotted-version-vectors.ts explains why).
 */
import { CallError, copyOf, reject, type Flow } from '../../sim/index.ts';
import { consult, entryOf, keepDurably, OWN, replace } from '../storage/cell-tables.ts';
import { durable } from '../storage/commit-log.ts';
import type { CoordinateRequest, KeyedCell, PutReply, PutRequest } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ownersOf, requireServing, type DynamoContext, type DynamoState } from './dynamo-state.ts';
import { gather } from './gather.ts';
import { hint } from './hinted-handoff.ts';
import { withFallback, callPeer, nearestTarget, REFUSALS, targetsFor, type Target } from './reachability.ts';
import { onCurrentRing, pendingOwnersOf } from './ring-plan.ts';
import { isMet } from './speculative-read.ts';
import { formatOutcome, formatWritten } from './dynamo-wording.ts';

/** The maximum number of coordinators that are tried in turn for one put. */
const HOPS = 3;

export function* put(request: PutRequest, settings: DynamoSettings, ctx: DynamoContext): Flow<PutReply> {
  requireServing(ctx.state);
  let certain = true;
  for (let hop = 1; ; hop++) {
    const { targets } = targetsFor(request.key, settings, ctx);
    const { node, hintFor } = nearestTarget(targets, settings, ctx);
    const passedOn: CoordinateRequest = hintFor === undefined ? request : { ...request, hintFor };
    try {
      if (node === ctx.self.id) return yield* coordinate(passedOn, settings, ctx);
      return yield* callPeer(node, 'coordinate', passedOn, settings, ctx, settings.maxWait);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      certain &&= error.definite;
      if (hop === HOPS || node === ctx.self.id || REFUSALS.includes(error.code))
        throw reject(error.code, error.message, undefined, certain);
    }
  }
}

export function* coordinate(request: CoordinateRequest, settings: DynamoSettings, ctx: DynamoContext): Flow<PutReply> {
  requireServing(ctx.state);
  const { key, hintFor } = request;
  const step = ctx.state.plan?.step;
  const { targets, spare } = targetsFor(key, settings, ctx);
  const owners = ownersOf(key, ctx.state, settings);
  const mine = targets.find(({ node }) => node === ctx.self.id);
  // A coordinator that is not an owner stores the cell as a hint for one.
  const owner = owners.includes(ctx.self.id) ? OWN : (mine?.hintFor ?? hintFor ?? owners[0] ?? OWN);
  if (owner === OWN) yield* consult(key, settings, ctx);
  const version = ctx.update((state) => write(state, owner, request, settings, ctx));
  if (version === undefined) throw reject('version-conflict', `${key} has been written since it was read`);
  yield* durable(settings, ctx);
  const others = targets.filter((target) => target !== mine && (owner === OWN || kept(target) !== owner));
  const waiting = spare.filter((node) => node !== ctx.self.id);
  const asks = others.map((target) => ({
    node: target.node,
    flow: storeAt(target, waiting, { key, cell: version }, settings, ctx),
  }));
  const needed = Math.min(settings.writeQuorum, targets.length) - 1;
  const answers = yield* gather(asks, needed, settings.maxWait, ctx);
  if (ctx.state.plan?.step !== step || pendingOwnersOf(key, ctx.state, settings).length > 0)
    yield* onCurrentRing(ctx, () => storeInBothRings({ key, cell: version }, settings, ctx));
  ctx.narrator?.say(
    `acknowledges write ${key} = ${formatWritten(request.value)}, confirmed by ${answers.length + 1} of ${settings.replicas} replicas`,
  );
  return { version };
}

/** Stores a cell on W owners in each of the rings that take writes during a change. */
function* storeInBothRings(copy: KeyedCell, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const rings = [ownersOf(copy.key, ctx.state, settings), pendingOwnersOf(copy.key, ctx.state, settings)];
  const shares = rings.map((nodes) => ({ nodes, needed: Math.min(settings.writeQuorum, nodes.length) }));
  const owners = new Set(rings.flat());
  const spare = targetsFor(copy.key, settings, ctx).spare.filter((node) => !owners.has(node));
  const asks = [...owners].map((node) => ({
    node,
    flow: node === ctx.self.id ? keepDurably(OWN, copy, settings, ctx) : storeAt({ node }, spare, copy, settings, ctx),
  }));
  yield* gather(asks, (nodes) => isMet(shares, nodes), settings.maxWait, ctx);
}

/** Returns the owner on whose behalf a target stores the cell. */
const kept = ({ node, hintFor }: Target): string => hintFor ?? node;

/**
 * Creates and stores the new version. Returns a copy of it, or undefined if the versioning policy rejects the write.
 */
function write(
  state: DynamoState,
  owner: string,
  { key, value, context, writer }: PutRequest,
  settings: DynamoSettings,
  ctx: DynamoContext,
): unknown {
  const { versioning } = settings;
  const entry = entryOf(state, owner, key);
  const actor = entry?.actor || `${ctx.self.id}@${state.boot}.${++state.actors}`;
  const before = entry?.cell ?? versioning.empty;
  const by = writer ?? { actor, at: ctx.clock.wall };
  const after = versioning.write(before, value, context, by);
  if (after === undefined) return undefined;
  const cell = copyOf(after);
  ctx.narrator?.say(
    `coordinates write ${key} = ${formatWritten(value)}, ${formatOutcome(before, cell, by.at, settings)}`,
  );
  replace(state, owner, key, cell, settings, ctx).actor = actor;
  return copyOf(cell);
}

/** Stores a cell on the target or, if that fails, as a hint on the next fallback node. The coordinator's own hint does not count. */
function* storeAt(
  target: Target,
  spare: string[],
  { key, cell }: KeyedCell,
  settings: DynamoSettings,
  ctx: DynamoContext,
): Flow<void> {
  const owner = kept(target);
  try {
    yield* withFallback(target.node, spare, (node) => {
      const request = node === owner ? { key, cell } : { key, cell, hintFor: owner };
      return callPeer(node, 'store', request, settings, ctx);
    });
    if (ctx.state.downSince?.[owner] !== undefined) ctx.update((state) => void delete state.downSince?.[owner]);
  } catch (error) {
    const tracksDowntime = settings.hintWindow > 0 || settings.repairAfterCrash;
    if (error instanceof CallError && tracksDowntime) hint(owner, { key, cell }, settings, ctx);
    throw error;
  }
}
