/**
 * A node's view of the planned changes to the ring, which `resize` orders. Each change has three phases, so that the
 * quorums of two nodes overlap even if one of them is a phase behind:
 *
 * 1. `loading`: reads use the old ring, and writes need a quorum in both. The new owners load their keys.
 * 2. `switching`: reads use the new ring, and writes still need a quorum in both.
 * 3. `stable`: reads and writes use the new ring.
 *
 * A replica reports a later phase in its response, and the coordinator then repeats its work.
 */
import { copyOf, type DiskView, type Flow } from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import type { RingPlan, WithStep } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ownersOf, type DynamoContext, type DynamoState } from './dynamo-state.ts';
import { initialMembers, ringOf } from './membership.ts';

const PHASES = ['stable', 'loading', 'switching'] as const;

/** The name of the log, and of the signal that the plan has changed. */
export const PLAN = 'ring plan';

export const ringOfNodes = (nodes: readonly string[]): string => ringOf(initialMembers(nodes));

export const lastStepOf = (rings: readonly string[]): number => PHASES.length * (rings.length - 1);

/** The change that a plan has reached. A stable ring has the same `from` and `to`. */
export interface RingChange {
  readonly phase: (typeof PHASES)[number];
  readonly from: string;
  readonly to: string;
}

export const changeOf = ({ rings, step }: RingPlan): RingChange => ({
  phase: PHASES[step % PHASES.length] as RingChange['phase'],
  from: rings[Math.floor(step / PHASES.length)] as string,
  to: rings[Math.ceil(step / PHASES.length)] as string,
});

function setPlan(state: DynamoState, plan: RingPlan): void {
  const { phase, from, to } = changeOf(plan);
  state.plan = copyOf(plan);
  state.ring = phase === 'loading' ? from : to;
  state.members = initialMembers(state.ring.split(' '));
}

/** Gives a node that is starting its logged plan, or the initial one. */
export function withPlan<S extends DynamoState>(
  state: S,
  { resizing }: DynamoSettings,
  ctx: DynamoContext,
  disk?: DiskView,
): S {
  if (resizing === undefined) return state;
  const logged = disk && recoverLog<RingPlan>(PLAN, disk, ctx).at(-1);
  setPlan(state, logged ?? { rings: [state.ring], step: 0, loaded: [] });
  return state;
}

export const planOf = (ctx: DynamoContext): RingPlan => copyOf(ctx.state.plan as RingPlan);

/** Merges a plan into this node's. */
export function adoptPlan(theirs: RingPlan, ctx: DynamoContext): void {
  const mine = planOf(ctx);
  const step = Math.max(mine.step, theirs.step);
  const rings = theirs.rings.length > mine.rings.length ? theirs.rings : mine.rings;
  const loaded = [...new Set([mine, theirs].flatMap((one) => (one.step === step ? one.loaded : [])))];
  if (step === mine.step && rings === mine.rings && loaded.length === mine.loaded.length) return;
  ctx.update((state) => setPlan(state, { rings, step, loaded }));
  unlessDiskFull(() => ctx.disk.append(PLAN, planOf(ctx)));
  ctx.signal(PLAN);
}

/** Returns the owners of a key in the ring that takes writes but serves no reads. Empty if the ring is stable. */
export function pendingOwnersOf(key: string, { plan }: DynamoState, settings: DynamoSettings): readonly string[] {
  if (plan === undefined) return [];
  const { phase, from, to } = changeOf(plan);
  return phase === 'stable' ? [] : ownersOf(key, { ring: phase === 'loading' ? to : from }, settings);
}

/** Runs an idempotent operation, and repeats it if the ring has changed meanwhile. */
export function* onCurrentRing<T>(ctx: DynamoContext, operation: () => Flow<T>): Flow<T> {
  for (;;) {
    const step = ctx.state.plan?.step;
    const result = yield* operation();
    if (ctx.state.plan?.step === step) return result;
  }
}

/** The response to a request that has a `step`. `callPeer` unwraps it. */
export interface PlannedReply {
  readonly reply: unknown;
  /** Present if the sender of the request is behind. */
  readonly plan?: RingPlan;
}

export function replyTo({ step }: WithStep, reply: unknown, ctx: DynamoContext): unknown {
  if (step === undefined) return reply;
  const isBehind = step < (ctx.state.plan?.step ?? 0);
  return { reply: reply ?? null, ...(isBehind && { plan: planOf(ctx) }) } satisfies PlannedReply;
}
