/**
 * The hang guard of a run whose code can be interrupted.
 *
 * A timeout cannot be extended, and is too expensive for each event. So the events are handled in slices, each with a timeout that
 * leaves the whole limit to its last event. Host time decides where a slice ends, which has no effect on the run.
 */
import { SimulationError } from '../../base/errors.ts';
import { durationText, instantText, ms } from '../../base/time.ts';
import type { Slices } from '../../kernel/engine.ts';
import { currentEventText } from '../../world/recording/event-text.ts';
import { withRealHost } from '../../world/host/calls.ts';
import { stackHere } from '../../world/host/simulated-host.ts';
import type { World } from '../../world/world.ts';
import { afterInterruption, withinTimeout } from './callback-guard.ts';
import type { Guarded, HangGuard } from './hang-guard.ts';
import { hostTime, returnsWithin } from './interrupt.ts';
import { HANG, hangsOf, type KnownHangs } from './known-hangs.ts';
import { inOwnAsyncContext, repairProcess } from './repair.ts';
import { placeIn, returnsWhileSampled, sharedSampler, type Sampler } from './sampler.ts';

/** The length of a slice, and the part of an event in which it is sampled, as shares of the timeout. */
const SLICE = 0.05;
const SAMPLED = 0.9;
/** The events of models are short and many, so the clock is read only after this many. A check or a callback in one can loop. */
const MODEL_EVENTS = 256;

/** The worlds that are running. A handler or a check may start another run. */
const running: World[] = [];

export class TimedGuard implements HangGuard {
  private readonly world: World;
  private readonly guarded: Guarded;
  private readonly hangs: KnownHangs;
  /** The timeout that the user has set, and the one of this run, in milliseconds. */
  private readonly wholeMs: number;
  private readonly timeoutMs: number;
  private readonly sampler: Sampler | undefined;
  /** V8 would allocate a function literal in the old generation, where it keeps a finished world alive. */
  readonly isSliceOver = this.endEvent.bind(this);
  private readonly sample = this.takeSample.bind(this);
  private samples: Error[] = [];
  /** The host times at which the current event has begun, and after which no other may begin in this slice. */
  private eventStart = 0;
  private sliceEnd = 0;
  /** The number of events that count as one, and how many of them have ended. */
  private readonly stride: number;
  private ended = 0;

  constructor(world: World, guarded: Guarded, wholeMs: number) {
    this.world = world;
    this.guarded = guarded;
    this.hangs = hangsOf(guarded.scenario);
    this.wholeMs = wholeMs;
    this.stride = world.guards.hasCustomActors ? 1 : MODEL_EVENTS;
    this.timeoutMs = this.hangs.timeoutMs(this.wholeMs);
    this.sampler = this.hangs.has(this.wholeMs) ? sharedSampler() : undefined;
  }

  private endEvent(): boolean {
    if (++this.ended < this.stride) return false;
    this.ended = 0;
    const now = hostTime();
    const tookMs = now - this.eventStart;
    if (tookMs > this.hangs.longestMs && this.sampler === undefined) this.hangs.longestMs = tookMs;
    this.beginEvent(now);
    return now > this.sliceEnd;
  }

  *boot(): Slices<void> {
    for (const _ of this.world.bootEach()) if (this.isSliceOver()) yield;
  }

  run<T>(slices: Slices<T>): T {
    return inOwnAsyncContext((asyncId) => this.runTimed(slices, asyncId));
  }

  private runTimed<T>(slices: Slices<T>, asyncId: number): T {
    const depth = running.push(this.world);
    let step: IteratorResult<void, T> | undefined;
    let checks: 'waiting' | 'running' | 'done' = 'waiting';
    const { limits, seed } = this.guarded;
    const final = { name: `a final check with the seed ${seed}`, limits, call: () => concludeChecks(this.world) };
    const slice = (): void => {
      this.beginEvent(hostTime());
      step = slices.next();
      // The final checks share the last slice if it has their whole time left.
      if (step.done !== true || this.sampler !== undefined || hostTime() > this.sliceEnd) return;
      checks = 'running';
      final.call();
      checks = 'done';
    };
    try {
      while (step?.done !== true)
        if (!this.returns(slice) && checks === 'waiting') throw this.interrupted(asyncId, running.slice(depth));
      if (checks === 'waiting') withinTimeout(final);
      else if (checks === 'running') {
        withRealHost(() => repairProcess(asyncId, false));
        afterInterruption(final, this.wholeMs);
      }
      return step.value;
    } finally {
      running.length = depth - 1;
    }
  }

  private returns(slice: () => void): boolean {
    const timeoutMs = this.timeoutMs * (1 + SLICE);
    this.sliceEnd = hostTime() + this.timeoutMs * SLICE;
    return (this.sampler === undefined ? returnsWithin : returnsWhileSampled)(timeoutMs, slice);
  }

  private beginEvent(now: number): void {
    this.eventStart = now;
    if (this.sampler === undefined) return;
    this.samples = [];
    this.sampler.begin(this.sample);
  }

  private takeSample(): void {
    if (hostTime() - this.eventStart > this.timeoutMs * SAMPLED) this.sampler?.stop();
    else this.samples.push(stackHere());
  }

  /** Repairs the process, and returns the error. `nested` are the runs that were interrupted with this one. */
  private interrupted(asyncId: number, nested: readonly World[]): SimulationError {
    const { world, hangs, wholeMs, timeoutMs } = this;
    const { seed, params } = this.guarded;
    // A pilot handles consecutive faults in one slice, so its last event may have had less time.
    const isOverdue = hostTime() - this.eventStart >= wholeMs * (1 - SLICE);
    const ownsQueues = [world, ...nested].some(({ guards }) => guards.hasAsyncNodes);
    withRealHost(() => repairProcess(asyncId, ownsQueues));
    for (const { cleanUps } of nested.toReversed()) for (const cleanUp of cleanUps.splice(0).reverse()) cleanUp();
    // The first samples may be from correct code before the loop.
    const places = withRealHost(() => this.samples.slice(this.samples.length >> 2).flatMap(placeIn));
    const event = JSON.stringify([seed, params, eventText(world)]);
    if (!isOverdue && !hangs.repeats(event, places)) {
      hangs.addPremature(timeoutMs);
      return new SimulationError(HANG, `${eventText(world)} was interrupted after ${durationText(ms(timeoutMs))}`);
    }
    const place = hangs.add(event, places, wholeMs);
    const sentences = [
      `${eventText(world)} did not return within ${durationText(ms(wholeMs))}, with the seed ${seed}: its code never yields`,
      "If it only computes for that long, raise the scenario's limits.eventTimeout",
    ];
    if (place === undefined) return new SimulationError(HANG, sentences.join('. '));
    return new SimulationError(HANG, `${place.text}: ${sentences.join('. ')}`, { cause: place.site });
  }
}

function concludeChecks({ finalChecks, history, guards }: World): void {
  if (finalChecks === undefined) return;
  history.close();
  guards.host?.end();
  finalChecks.conclude();
}

const eventText = (world: World): string =>
  world.booting === undefined
    ? currentEventText(world)
    : `${world.booting.id} (${world.booting.role}), booting at ${instantText(world.now)},`;
