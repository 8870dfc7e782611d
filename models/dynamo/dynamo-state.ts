/** The state of a node of a Dynamo-style store. */
import { reject, type Context, type Flow, type Micros, type NodeRef, byName } from '../../sim/index.ts';
import type { LatencyBuckets } from '../resilience/latency-quantile.ts';
import type { CellState, Recovered } from '../storage/cell-state.ts';
import type { DynamoProtocol, RingPlan } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ringOf, type Members } from './membership.ts';
import { rangeOf } from './preference-list.ts';

export interface DynamoState extends CellState {
  /**
   * The number of boots so far. Actor names in version vectors include it, so the node serves no requests until it is
   * durable.
   */
  boot: number;
  ready: boolean;
  members: Members;
  /** The names of the ring's members, sorted and separated by spaces. */
  ring: string;
  /** The time at which each unreachable node will be tried again, on this node's monotonic clock. */
  suspected: Record<string, Micros>;
  /** The number of version vector actor names created in this incarnation. */
  actors: number;
  /** The number of requests coordinated in this incarnation. */
  requests: number;
  /** Present with the option `resizing`. It then determines `members` and `ring`. */
  plan?: RingPlan;
  /** The time at which each unresponsive node stopped responding, on this node's monotonic clock. */
  downSince?: Record<string, Micros>;
  /** With heartbeats, the time at which each node last responded after it had been suspected. */
  upSince?: Record<string, Micros>;
  /** The recent latencies of reads, for speculative retries. */
  readLatencies?: LatencyBuckets;
}

export type DynamoContext = Context<DynamoState>;

/** Returns the state of a new incarnation, built from the recovered data. */
export const booted = (boot: number, members: Members, tables: Recovered): DynamoState => ({
  boot,
  ready: false,
  ...tables,
  members,
  ring: ringOf(members),
  suspected: byName(),
  written: 0,
  synced: 0,
  unsynced: [],
  actors: 0,
  requests: 0,
});

/**
 * Checks that the node can serve requests.
 * @throws CallError with the definite code `starting` or `disk-failed` if it cannot.
 */
export function requireServing({ ready, broken }: Pick<DynamoState, 'ready' | 'broken'>): void {
  if (broken) throw reject('disk-failed');
  if (!ready) throw reject('starting');
}

export function* spendServiceTime({ service }: DynamoSettings, ctx: DynamoContext): Flow {
  if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
}

/** Returns the node's current phase, for reports. */
export function phaseOf({ broken, ready, hints }: DynamoState): string {
  if (broken) return 'broken';
  if (!ready) return 'starting';
  for (const _owner in hints) return 'holding hints';
  return 'replica';
}

/** Returns the preference list of `key`: all members, most preferred first. */
export const listFor = (
  key: string,
  { ring }: Pick<DynamoState, 'ring'>,
  settings: DynamoSettings,
): readonly string[] => settings.placementOf(ring).lists[rangeOf(key, settings.ranges)] ?? [];

export const ownersOf = (key: string, state: Pick<DynamoState, 'ring'>, settings: DynamoSettings): readonly string[] =>
  listFor(key, state, settings).slice(0, settings.replicas);

export const nodeNamed = (name: string, { nodes }: DynamoSettings): NodeRef<DynamoProtocol> =>
  nodes[name] as NodeRef<DynamoProtocol>;
