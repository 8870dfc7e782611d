/**
 * The readable copy of the data on a replica, like a PostgreSQL hot standby. The replica applies every entry that it
 * has received, whether or not it knows the entry to be committed, so its reads can be stale in every replication mode.
 *
 * Each write costs `applyTime` of CPU before reads see it. Reads and writes share the replica's cores, so a busy
 * replica falls behind. Simplifications: entries are applied on all cores, entries that were on disk at boot cost
 * nothing, and a promoted replica serves at once instead of finishing its backlog first.
 */
import { byName, copyOf, reject, type Flow, type Sampler } from '../../sim/index.ts';
import type { ComponentRequest } from '../base/component-request.ts';
import { deadlineOf, workBefore } from '../storage/deadline-work.ts';
import type { StoredValue } from './command.ts';
import type { ReplicaSettings } from './replica-protocol.ts';
import type { ReplicaContext, ReplicaState, Standby } from './replica-state.ts';
import { applyCommand, termAt } from './replicated-log.ts';
import { narrateEntries, replicaReadSentence } from './replica-wording.ts';

/** Returns the index of the last log entry that a node has applied, or has received if it has no apply step. */
export const appliedIndex = ({ standby, log }: ReplicaState): number => standby?.index ?? log.length;

const emptyStandby = (free: number): Standby => ({
  store: { values: byName(), sessions: byName() },
  index: 0,
  term: 0,
  received: 0,
  free,
  isApplying: false,
});

interface Received {
  readonly matched: number;
  /** The length of the log before the append. */
  readonly known: number;
}

/** Applies an append after the apply lag. If the term has ended by then, the appends of the next one cover its entries. */
export function* replayLater(term: number, received: Received, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  yield* ctx.sleep(settings.applyLag);
  if (ctx.state.term === term) ctx.update((state) => replay(state, received, settings, ctx));
}

/** Applies the log up to `matched`. */
export function replay(
  state: ReplicaState,
  { matched, known }: Received,
  { applyTime }: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  const { log } = state;
  state.standby ??= emptyStandby(known);
  if (state.standby.index > log.length || termAt(log, state.standby.index) !== state.standby.term)
    state.standby = emptyStandby(matched);
  const { standby } = state;
  standby.received = Math.min(log.length, Math.max(standby.received, matched));
  applyUpTo(state, applyTime === undefined ? Infinity : standby.free);
  if (applyTime === undefined || standby.isApplying || standby.index >= standby.received) return;
  standby.isApplying = true;
  ctx.spawn(applyBacklog(applyTime, ctx));
}

function applyUpTo({ standby, log }: ReplicaState, end: number): void {
  if (standby === undefined) return;
  for (const { index, term, command, rows = [] } of log.slice(standby.index, Math.min(end, standby.received))) {
    if (command !== undefined) applyCommand(standby.store, command);
    for (const [key, value] of rows) standby.store.values[key] = copyOf(value) as StoredValue;
    standby.index = index;
    standby.term = term;
  }
}

function* applyBacklog(applyTime: Sampler, ctx: ReplicaContext): Flow {
  for (;;) {
    const { standby, log } = ctx.state;
    if (standby === undefined) return;
    const { index, received } = standby;
    if (index >= received) return ctx.update((state) => void (state.standby && (state.standby.isApplying = false)));
    const writes = log.slice(index, received).filter(({ command, rows }) => (command ?? rows) !== undefined);
    if (writes.length > 0) yield* ctx.all(writes.map(() => ctx.work(applyTime.sample(ctx.random))));
    ctx.update((state) => applyUpTo(state, received));
    if (ctx.narrator) narrateEntries(writes, (write) => `applies ${write}`, ctx);
  }
}

/** Rejects a read until the replica has heard from a primary since it booted or stopped being the primary. */
export function mustBeReadable({ standby, broken }: ReplicaState, { self }: Pick<ReplicaContext, 'self'>): void {
  if (broken || standby === undefined || standby.index === 0) throw reject('not-ready', `${self.id} is catching up`);
}

/** Reads a key on a replica, which takes the service time. */
export function* readStandby(request: ComponentRequest, settings: ReplicaSettings, ctx: ReplicaContext): Flow<unknown> {
  const { service, dropExpired } = settings;
  const { operation = '', key = operation } = request;
  if (service !== undefined) yield* workBefore(deadlineOf(request, dropExpired, ctx), service, ctx);
  mustBeReadable(ctx.state, ctx);
  ctx.count('replica-reads');
  ctx.narrator?.say(replicaReadSentence(ctx.state, key, settings, ctx));
  return copyOf(ctx.state.standby?.store.values[key] ?? null);
}
