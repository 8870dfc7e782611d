/**
 * The state of a recovery proxy: the active store, the acknowledged writes, and the data loss and downtime of each
 * failover.
 */
import { ms, s, type Context, type Micros } from '../../sim/index.ts';
import type { Point } from './protocol.ts';

/** The part of the proxy's state that survives a crash. */
export interface Assignment {
  /** The index of the active store. */
  serving: number;
  /** The timeline of the active store. */
  timeline: number;
  /** The highest timeline number issued so far. */
  issued: number;
  /** The number of completed planned restores. */
  done: number;
}

export interface Acknowledged {
  readonly position: number;
  /** The time of the acknowledgement. All times in this file use the proxy's monotonic clock. */
  readonly at: Micros;
}

/** The data lost in one failover. */
export interface Loss {
  readonly at: Micros;
  /** The timeline that the new store started. */
  readonly timeline: number;
  /** The number of acknowledged writes that the new store lacks. */
  readonly operations: number;
  /** The time from the last surviving acknowledged write to the last lost one, or 0 if none was lost. */
  readonly time: Micros;
  /** False if the proxy crashed earlier, so that it may not know of every acknowledged write. */
  readonly complete: boolean;
}

/** A period in which requests arrived but none was served. */
export interface Outage {
  readonly from: Micros;
  readonly to: Micros;
}

export interface ProxyState extends Assignment {
  /** The id of the store that is being restored, or '' for none. */
  next: string;
  /** The number of failover attempts so far. */
  tried: number;
  /** For each store, whether it passed the last health check. */
  ready: boolean[];
  /** The time at which the active store last passed a health check. */
  heardAt: Micros;
  /** Whether the proxy is forwarding requests. */
  isOpen: boolean;
  /** Whether the active store is considered lost, so that its late responses are discarded. */
  isOff: boolean;
  /** The acknowledged writes that the active store contains. */
  acknowledged: Acknowledged[];
  /** Whether `recordWrite` lists every acknowledged write. */
  complete: boolean;
  /** The arrival time of the first request since the last response, if there is one. */
  waitsSince?: Micros;
  outages: Outage[];
  losses: Loss[];
}

export type ProxyContext = Context<ProxyState>;

export const stateFrom = (assignment: Assignment, complete: boolean): ProxyState => ({
  ...assignment,
  next: '',
  tried: 0,
  ready: [],
  heardAt: 0,
  isOpen: true,
  isOff: false,
  acknowledged: [],
  complete,
  outages: [],
  losses: [],
});

/** A shorter gap between responses counts as latency, not as an outage. */
const OUTAGE = ms(100);

/** Records that a request arrived. */
export function recordRequest(ctx: ProxyContext): void {
  if (ctx.state.waitsSince !== undefined) return;
  const { monotonic } = ctx.clock;
  ctx.update((state) => void (state.waitsSince = monotonic));
}

/** Records a successful response, which ends any outage. */
export function recordResponse(ctx: ProxyContext): void {
  const to = ctx.clock.monotonic;
  const { waitsSince: from = to } = ctx.state;
  const isOutage = to - from >= OUTAGE;
  ctx.update((state) => {
    delete state.waitsSince;
    if (isOutage) state.outages.push({ from, to });
  });
  if (isOutage) ctx.observe('away', to - from);
}

export function recordWrite(position: number, ctx: ProxyContext): void {
  const at = ctx.clock.monotonic;
  ctx.update((state) => void state.acknowledged.push({ position, at }));
}

/** Records a failover to a store that has all changes up to the given position. */
export function recordFailover({ position: reached }: Point, ctx: ProxyContext): void {
  const at = ctx.clock.monotonic;
  const { acknowledged: all, complete, timeline } = ctx.state;
  const kept = all.filter(({ position }) => position <= reached);
  const lost = all.filter(({ position }) => position > reached);
  const lastOf = (some: readonly Acknowledged[]): Micros => some.reduce((last, one) => Math.max(last, one.at), 0);
  const loss: Loss = {
    at,
    timeline,
    operations: lost.length,
    time: lost.length === 0 ? 0 : Math.max(0, lastOf(lost) - lastOf(kept)),
    // A store that has one write also has all earlier ones.
    complete: complete || kept.length > 0,
  };
  ctx.update((state) => {
    Object.assign(state, { isOpen: true, isOff: false, next: '', heardAt: at, acknowledged: kept });
    state.complete = loss.complete;
    state.losses.push(loss);
  });
  ctx.count('restores');
  ctx.count('writes lost', loss.operations);
  ctx.observe('loss', loss.time);
}

/**
 * Returns the worst data loss and the longest finished outage since the proxy last started. A metric is undefined if
 * the proxy is down or cannot know its value.
 */
export function lossMetrics(state: ProxyState | undefined): Readonly<Record<string, number | undefined>> {
  const losses = state?.complete === true && state.losses.every(({ complete }) => complete) ? state.losses : undefined;
  const outages = state?.isOpen === true ? state.outages : undefined;
  return {
    'acknowledged writes lost': losses && Math.max(0, ...losses.map(({ operations }) => operations)),
    'seconds of loss': losses && Math.max(0, ...losses.map(({ time }) => time)) / s(1),
    'seconds to return': outages && Math.max(0, ...outages.map(({ from, to }) => to - from)) / s(1),
  };
}
