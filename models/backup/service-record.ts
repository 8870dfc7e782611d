/** What a recovery proxy knows: who is in service, what was acknowledged, and what each loss has cost. */
import { ms, s, type Context, type Micros } from '../../sim/index.ts';
import type { Point } from './protocol.ts';

/** What survives a crash of the proxy. */
export interface Assignment {
  /** Index of the store in service. */
  serving: number;
  /** Its timeline. */
  timeline: number;
  /** The highest timeline that was ever given out. */
  issued: number;
  /** Planned restores that are done. */
  done: number;
}

export interface Acknowledged {
  readonly position: number;
  /** On the proxy's monotonic clock, as all instants here. */
  readonly at: Micros;
}

/** What a store that came into service did not have. */
export interface Loss {
  readonly at: Micros;
  /** The one that it began. */
  readonly timeline: number;
  /** Acknowledged writes that it lacks. */
  readonly operations: number;
  /** From the last acknowledged write that it has to the last that it lacks; 0 when it has all. */
  readonly time: Micros;
  /** False: the proxy had crashed, and more may have been acknowledged than it knows. */
  readonly complete: boolean;
}

/** Nobody was served, though there were requests. */
export interface Outage {
  readonly from: Micros;
  readonly to: Micros;
}

export interface ProxyState extends Assignment {
  /** The store that is being restored; '' for none. */
  next: string;
  /** How often one was chosen. */
  tried: number;
  /** Which stores answered last time. */
  ready: boolean[];
  /** When the store in service last said that it is ready. */
  heardAt: Micros;
  /** Requests are passed on. */
  isOpen: boolean;
  /** The store in service is gone: what it still answers does not count. */
  isOff: boolean;
  /** Writes that clients were told are done, and that the store in service has. */
  acknowledged: Acknowledged[];
  /** It knows of all of them. */
  complete: boolean;
  /** When the first request came since the last answer; absent when there was none. */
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

/** Who waits for less than this has a slow answer, and the service is there. */
const OUTAGE = ms(100);

/** A request has come. */
export function asked(ctx: ProxyContext): void {
  if (ctx.state.waitsSince !== undefined) return;
  const { monotonic } = ctx.clock;
  ctx.update((state) => void (state.waitsSince = monotonic));
}

/** Somebody is served: nobody waits in vain any more. */
export function answered(ctx: ProxyContext): void {
  const to = ctx.clock.monotonic;
  const { waitsSince: from = to } = ctx.state;
  const isOutage = to - from >= OUTAGE;
  ctx.update((state) => {
    delete state.waitsSince;
    if (isOutage) state.outages.push({ from, to });
  });
  if (isOutage) ctx.observe('away', to - from);
}

export function acknowledged(position: number, ctx: ProxyContext): void {
  const at = ctx.clock.monotonic;
  ctx.update((state) => void state.acknowledged.push({ position, at }));
}

/** Another store is in service, which has all up to a point. */
export function replaced({ position: reached }: Point, ctx: ProxyContext): void {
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
    // Who has one write has all before it.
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

/** The worst loss and the longest outage that has ended, in this life of the proxy. No figure where it is down, or cannot know what was lost. */
export function lossFigures(state: ProxyState | undefined): Readonly<Record<string, number | undefined>> {
  const losses = state?.complete === true && state.losses.every(({ complete }) => complete) ? state.losses : undefined;
  const outages = state?.isOpen === true ? state.outages : undefined;
  return {
    'acknowledged writes lost': losses && Math.max(0, ...losses.map(({ operations }) => operations)),
    'seconds of loss': losses && Math.max(0, ...losses.map(({ time }) => time)) / s(1),
    'seconds to return': outages && Math.max(0, ...outages.map(({ from, to }) => to - from)) / s(1),
  };
}
