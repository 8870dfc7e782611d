/**
 * Local failure detection (Dynamo, section 4.8.3). Each node decides from its own calls which peers are reachable, and
 * does not share the result. It avoids a peer that timed out for a while, and then tries it again. Client traffic keeps
 * all nodes communicating, so no other failure detector is needed.
 */
import { CallError, type Flow, type MessageOf, type Payload, type Reply } from '../../sim/index.ts';
import type { DynamoProtocol } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { listFor, nodeNamed, type DynamoContext, type DynamoState } from './dynamo-state.ts';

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
  try {
    const reply = yield* ctx.call(nodeNamed(node, settings), message, payload, { timeout: deadline });
    if (ctx.state.suspected[node] !== undefined) ctx.update((state) => void delete state.suspected[node]);
    return reply;
  } catch (error) {
    // Also avoid a node that reports it cannot serve. A rejection specific to this request says nothing about the
    // node's health.
    if (error instanceof CallError && !REFUSALS.includes(error.code)) suspect(node, settings, ctx);
    throw error;
  }
}

/** The codes with which a healthy node rejects a single request. Retrying on another node would not help. */
export const REFUSALS: readonly string[] = ['version-conflict', 'no-quorum'];

function suspect(node: string, { suspectFor }: DynamoSettings, ctx: DynamoContext): void {
  const until = ctx.clock.monotonic + suspectFor;
  ctx.update((state) => void (state.suspected[node] = until));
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

/** Returns the first reachable target, or the first target if none is reachable. */
export const firstReachable = (targets: readonly Target[], { state, clock }: DynamoContext): Target =>
  targets.find(({ node }) => isReachable(node, state, clock.monotonic)) ?? (targets[0] as Target);
