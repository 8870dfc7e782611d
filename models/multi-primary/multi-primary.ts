/**
 * Multi-primary replication. Every node accepts updates immediately, without coordination, and replicates them
 * asynchronously. Any reachable node therefore serves clients, even during a partition. A conflict policy resolves
 * concurrent updates: last write wins, version vectors with siblings, or CRDTs (lww-values.ts, siblings.ts,
 * crdt-policies.ts).
 *
 * Guarantees: every acknowledged edit eventually reaches all nodes after the network heals, unless the policy discards
 * it. Nodes that have received the same edits are in the same state (strong eventual consistency). An edit is
 * acknowledged once it is on one disk, so the permanent loss of a node loses its unreplicated edits. Reads use one node
 * and may be stale.
 *
 * An edit is replicated as the key's whole state (crdt/crdt.ts), so loss, duplication and reordering are harmless. In a
 * mesh, a node sends it to all others. In a ring, each node forwards it until the next node is the origin, like the
 * server ids in MySQL's circular replication. One failed node breaks a ring. Periodic comparison of version vectors
 * repairs missed messages (anti-entropy: Demers et al., PODC 1987).
 *
 * Edits are sent before they are durable, so a crash can lose an edit on its own node while others have it. The next
 * incarnation takes a new replica name, so no edit number is reused.
 */
import {
  byName,
  checkOptions,
  copyOf,
  defineModel,
  reject,
  type Actor,
  type Flow,
  type NodeRef,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import type { ReadRequest, UpdateReply } from '../replication/command.ts';
import { includes, type VersionVector } from '../versioning/version-vector.ts';
import {
  absorb,
  accept,
  deliveredOf,
  freshMultiPrimary,
  recovered,
  type MultiPrimaryContext,
  type MultiPrimaryState,
} from './cells.ts';
import type { Reading, SentEdit } from './conflict-policy.ts';
import {
  MULTI_PRIMARY_OPTIONS,
  multiPrimarySettings,
  type Cell,
  type MultiPrimaryOptions,
  type MultiPrimaryProtocol,
  type MultiPrimarySettings,
  type Replicated,
} from './settings.ts';

/**
 * Creates a node of a multi-primary (multi-leader) store, which accepts writes locally and replicates them
 * asynchronously. Use the same actor for all nodes.
 * @throws ConfigError if an option is invalid.
 */
export function multiPrimary(options: MultiPrimaryOptions): Actor<MultiPrimaryState, MultiPrimaryProtocol> {
  checkOptions(options, MULTI_PRIMARY_OPTIONS, 'multiPrimary');
  const settings = multiPrimarySettings(options);
  return defineModel<MultiPrimaryState, MultiPrimaryProtocol>({
    role: options.role ?? 'primary',
    init: (ctx) => freshMultiPrimary(ctx.self.id),
    recover: (disk, ctx) => recovered(nextIncarnation(ctx), disk, settings, ctx),
    start(_state, ctx) {
      if (settings.antiEntropy !== undefined) ctx.setTimer('compare', settings.antiEntropy);
      if (settings.flushEvery !== undefined) ctx.setTimer('flush', settings.flushEvery);
    },
    on: {
      replicate: (state, message, ctx) => onReplicate(state, message, settings, ctx),
      compare: (state, message, ctx) => onCompare(state, message, settings, ctx),
      repair: (state, message, ctx) => onRepair(state, message, settings, ctx),
    },
    flows: {
      read: (request, ctx) => onRead(request, settings, ctx),
      edit: (edit, ctx) => onEdit(edit, settings, ctx),
    },
    optionalFlows: { ask: (asked, ctx) => onAsk(asked, settings, ctx) },
    timers: {
      compare: (state, ctx) => compareWithNext(state, settings, ctx),
      flush(state, ctx) {
        if (state.broken) return;
        ctx.spawn(flushed(ctx));
        ctx.setTimer('flush', settings.flushEvery ?? 0);
      },
    },
    phase: (state) => (state.broken ? 'broken' : 'primary'),
  });
}

const flushed = (ctx: MultiPrimaryContext): Flow => syncOrStop(ctx, (state) => void (state.broken = true));

/**
 * Handles a component request. Its idempotency key is used as the session, so one node applies it only once, even if it
 * is retried.
 */
function* onAsk(
  asked: ComponentRequest,
  settings: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): Flow<ComponentResponse> {
  const by = ctx.self.id;
  const { op, operation = newIdempotencyKey(ctx) } = asked;
  const { key = operation, value = operation } = asked;
  if (op === 'read') return { by, value: (yield* onRead({ key }, settings, ctx)).value };
  yield* onEdit({ change: settings.changeAsked(key, value), session: operation, seq: 1 }, settings, ctx);
  return { by };
}

/**
 * Handles a read. If edits are synced before they are acknowledged, so is the value read, so that no client sees data
 * that a crash could lose.
 */
function* onRead({ key }: ReadRequest, settings: MultiPrimarySettings, ctx: MultiPrimaryContext): Flow<Reading> {
  if (settings.service !== undefined) yield* ctx.work(settings.service.sample(ctx.random));
  const { cells, broken } = ctx.state;
  if (broken) throw reject('disk-failed');
  const policy = settings.policyOf(key);
  const reading = copyOf(policy.value(cells[key]?.state ?? policy.empty()));
  if (settings.flushEvery === undefined) yield* flushed(ctx);
  return reading;
}

function* onEdit(edit: SentEdit, settings: MultiPrimarySettings, ctx: MultiPrimaryContext): Flow<UpdateReply> {
  if (settings.service !== undefined) yield* ctx.work(settings.service.sample(ctx.random));
  ctx.update((state) => {
    if (state.broken) throw reject('disk-failed');
    if (!accept(state, edit, settings, ctx)) return;
    const { key } = edit.change;
    const message = { origin: ctx.self.id, key, cell: copyOf(state.cells[key] as Cell) };
    if (settings.topology === 'ring') passOn(message, settings, ctx);
    else for (const node of others(settings, ctx)) ctx.send(node, 'replicate', message);
  });
  if (settings.flushEvery === undefined) yield* flushed(ctx);
  return { applied: true };
}

/** Returns the other nodes, starting with the next one in the ring. */
function others({ nodes }: MultiPrimarySettings, ctx: MultiPrimaryContext): NodeRef<MultiPrimaryProtocol>[] {
  const place = nodes.findIndex(({ id }) => id === ctx.self.id);
  return [...nodes.slice(place + 1), ...nodes.slice(0, place)];
}

/** Forwards a change to the next node in the ring, unless that node is its origin. */
function passOn(message: Replicated, settings: MultiPrimarySettings, ctx: MultiPrimaryContext): void {
  const next = others(settings, ctx)[0];
  if (next !== undefined && next.id !== message.origin) ctx.send(next, 'replicate', message);
}

function onReplicate(
  state: MultiPrimaryState,
  message: Replicated,
  settings: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): void {
  if (message.origin === ctx.self.id) state.returned++;
  absorb(state, message.key, message.cell, settings, ctx);
  if (settings.topology === 'ring') passOn(copyOf(message), settings, ctx);
}

/** Starts an anti-entropy round: with each peer in turn in a mesh, or with the next node in a ring. */
function compareWithNext(state: MultiPrimaryState, settings: MultiPrimarySettings, ctx: MultiPrimaryContext): void {
  ctx.setTimer('compare', settings.antiEntropy ?? 0);
  const peers = others(settings, ctx);
  const peer = settings.topology === 'ring' ? peers[0] : peers[state.compared % peers.length];
  state.compared++;
  if (peer === undefined) return;
  const delivered = byName(
    Object.fromEntries(Object.entries(state.cells).map(([key, cell]) => [key, copyOf(cell.delivered)])),
  );
  ctx.send(peer, 'compare', { from: ctx.self.id, delivered });
}

/** Sends the cells that the peer lacks, and requests those that this node lacks. */
function onCompare(
  state: MultiPrimaryState,
  { from, delivered }: { readonly from: string; readonly delivered: Readonly<Record<string, VersionVector>> },
  settings: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): void {
  const newer = Object.keys(state.cells).filter((key) => !includes(delivered[key] ?? {}, deliveredOf(state, key)));
  const wanted = Object.keys(delivered).filter((key) => !includes(deliveredOf(state, key), delivered[key] ?? {}));
  if (newer.length > 0 || wanted.length > 0) sendRepair(state, from, newer, wanted, settings, ctx);
}

function onRepair(
  state: MultiPrimaryState,
  message: {
    readonly from: string;
    readonly cells: Readonly<Record<string, Cell>>;
    readonly wanted: readonly string[];
  },
  settings: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): void {
  for (const [key, cell] of Object.entries(message.cells)) absorb(state, key, cell, settings, ctx);
  if (message.wanted.length > 0) sendRepair(state, message.from, message.wanted, [], settings, ctx);
}

function sendRepair(
  state: MultiPrimaryState,
  to: string,
  keys: readonly string[],
  wanted: readonly string[],
  { nodes }: MultiPrimarySettings,
  ctx: MultiPrimaryContext,
): void {
  const peer = nodes.find(({ id }) => id === to);
  if (peer === undefined) return;
  const known = keys.filter((key) => state.cells[key] !== undefined);
  const cells = byName(Object.fromEntries(known.map((key) => [key, copyOf(state.cells[key] as Cell)])));
  ctx.count('keys repaired', known.length);
  ctx.send(peer, 'repair', { from: ctx.self.id, cells, wanted: [...wanted] });
}
