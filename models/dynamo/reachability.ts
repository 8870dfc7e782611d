/**
 * Local failure detection (Dynamo, section 4.8.3). Each node decides from its own calls which peers are reachable, and
 * does not share the result. It avoids a peer that timed out for a while, and then tries it again. Client traffic keeps
 * all nodes communicating, so no other failure detector is needed.
 */
import { byName, CallError, type Flow, type MessageOf, type Payload, type Reply } from '../../sim/index.ts';
import type { DynamoProtocol } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { listFor, nodeNamed, type DynamoContext, type DynamoState } from './dynamo-state.ts';
import { adoptPlan, type PlannedReply } from './ring-plan.ts';

export const isReachable = (node: string, { suspected }: DynamoState, now: number): boolean =>
  (suspected[node] ?? 0) <= now;

/** Calls another node and updates its reachability from the outcome. Fails with CallError. */
export function* callPeer<M extends MessageOf<DynamoProtocol>>(
  node: string,
  message: M,
  payload: Payload<DynamoProtocol, M>,
  settings: DynamoSettings,
  ctx: DynamoContext,
  deadline = settings.attempt,
): Flow<Reply<DynamoProtocol, M>> {
  const began = ctx.clock.monotonic;
  const step = message === 'store' || message === 'fetch' ? ctx.state.plan?.step : undefined;
  const request = step === undefined ? payload : { ...(payload as object), step };
  try {
    const response = yield* ctx.forward(nodeNamed(node, settings), message, request, { timeout: deadline });
    if (ctx.state.suspected[node] !== undefined) clearSuspicion(node, settings, ctx);
    const { reply, plan } = (step === undefined ? { reply: response } : response) as PlannedReply;
    if (plan !== undefined) adoptPlan(plan, ctx);
    return reply as Reply<DynamoProtocol, M>;
  } catch (error) {
    const isOutdated = began < (ctx.state.upSince?.[node] ?? 0);
    // Also avoid a node that reports it cannot serve. A rejection specific to this request says nothing about the
    // node's health.
    if (error instanceof CallError && !REFUSALS.includes(error.code) && !isOutdated) suspect(node, settings, ctx);
    throw error;
  }
}

/** The codes with which a healthy node rejects a single request. Retrying on another node would not help. */
export const REFUSALS: readonly string[] = ['version-conflict', 'no-quorum'];

function suspect(node: string, { suspectFor }: DynamoSettings, ctx: DynamoContext): void {
  const until = ctx.clock.monotonic + suspectFor;
  ctx.update((state) => void (state.suspected[node] = until));
}

function clearSuspicion(node: string, { heartbeatEvery }: DynamoSettings, ctx: DynamoContext): void {
  ctx.update((state) => {
    delete state.suspected[node];
    if (heartbeatEvery !== undefined) (state.upSince ??= byName())[node] = ctx.clock.monotonic;
  });
}

/** Sorts nodes by distance: this node, then its region, then the rest. Unreachable nodes come last. */
export function nearestFirst(
  nodes: readonly string[],
  { datacentreOf }: DynamoSettings,
  { self, state, clock }: DynamoContext,
): readonly string[] {
  function distance(node: string): number {
    if (node === self.id) return 0;
    if (!isReachable(node, state, clock.monotonic)) return 3;
    return datacentreOf(node) === datacentreOf(self.id) ? 1 : 2;
  }
  return nodes.toSorted((a, b) => distance(a) - distance(b));
}

/** A node that should store a replica: an owner, or a fallback node that holds a hint for one. */
export interface Target {
  readonly node: string;
  readonly hintFor?: string;
}

export interface Targets {
  readonly targets: readonly Target[];
  /** The unused fallback nodes, in order of preference. */
  readonly spare: readonly string[];
}

/** Returns the first N reachable nodes of the key's preference list, or the owners if the quorum is strict. */
export function targetsFor(key: string, settings: DynamoSettings, ctx: DynamoContext): Targets {
  const { state } = ctx;
  const now = ctx.clock.monotonic;
  const list = listFor(key, state, settings);
  const owners = list.slice(0, settings.replicas);
  if (!settings.sloppy) return { targets: owners.map((node) => ({ node })), spare: [] };
  const spare = list.slice(settings.replicas).filter((node) => isReachable(node, state, now));
  const targets = owners.map((owner): Target => {
    const standIn = owner === ctx.self.id || isReachable(owner, state, now) ? undefined : spare.shift();
    return standIn === undefined ? { node: owner } : { node: standIn, hintFor: owner };
  });
  return { targets, spare };
}

/**
 * Calls `ask` on `first`, and on each failure removes the next node from `spare` and tries that. Concurrent calls may
 * share `spare`.
 */
export function* withFallback<T>(first: string, spare: string[], ask: (node: string) => Flow<T>): Flow<T> {
  for (let node = first; ;) {
    try {
      return yield* ask(node);
    } catch (error) {
      const next = spare.shift();
      if (!(error instanceof CallError) || next === undefined) throw error;
      node = next;
    }
  }
}

export function nearestTarget(targets: readonly Target[], settings: DynamoSettings, ctx: DynamoContext): Target {
  const nodes = targets.map(({ node }) => node);
  return targets[nodes.indexOf(nearestFirst(nodes, settings, ctx)[0] as string)] as Target;
}
