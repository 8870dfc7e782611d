/**
 * Ends a run in which one event of the user's code does not return.
 *
 * A timeout cannot be extended, and is too expensive for each event. So the events are handled in slices, each with a timeout that
 * leaves the whole limit to its last event. Host time decides where a slice ends, which has no effect on the run.
 */
import { SimulationError } from '../../base/errors.ts';
import { callerPackage, sourceLine } from '../../base/source-line.ts';
import { durationText, instantText, ms, parsePeriod } from '../../base/time.ts';
import { finished, type Slices } from '../../kernel/engine.ts';
import { DEFAULT_EVENT_TIMEOUT, type Limits } from '../../kernel/limits.ts';
import { currentEventText } from '../../world/event-text.ts';
import { withRealHost } from '../../world/host/calls.ts';
import type { SimulatedHost } from '../../world/host/simulated-host.ts';
import type { World } from '../../world/world.ts';
import {
  CALLER,
  canInterrupt,
  hostTime,
  inOwnAsyncContext,
  isDebugged,
  repairProcess,
  returnsWithin,
} from './interrupt.ts';
import { HANG, hangsOf, type KnownHangs, type Place, type Subject } from './known-hangs.ts';
import { Sampler } from './sampler.ts';

export interface HangGuard {
  /** Called between two events. Returns whether the slice must end. */
  readonly isSliceOver: (() => boolean) | undefined;
  /** Boots the nodes. */
  boot(): Slices<void>;
  /**
   * Runs the slices, and returns their result.
   * @throws SimulationError (`hang`) if an event does not return. The world is then unusable, except for its `cleanUps`.
   */
  run<T>(slices: Slices<T>): T;
}

interface Guarded {
  readonly scenario: Subject;
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly limits: Limits;
}

let isDefault = true;

/** The command line calls it on its threads, because it has its own watchdog. Only a scenario's own limit then applies. */
export const disableDefaultHangGuard = (): void => void (isDefault = false);

/** Call it after `build`. Models cannot hang, and programs cannot be interrupted safely. */
export function hangGuardOf(world: World, guarded: Guarded): HangGuard {
  const isEnabled = canInterrupt() && (isDefault || guarded.limits.eventTimeout !== undefined);
  const applies = isEnabled && world.guards.hasCustomActors && !world.nodes.some(isProgram) && !isDebugged();
  if (applies) return new TimedGuard(world, guarded);
  return { isSliceOver: undefined, boot: () => bootAtOnce(world), run: finished };
}

// oxlint-disable-next-line require-yield -- It is a single slice.
function* bootAtOnce(world: World): Slices<void> {
  world.start();
}

const isProgram = ({ guard, actor }: World['nodes'][number]): boolean =>
  guard === undefined && actor.spec.process !== undefined;

/** The length of a slice, and the part of an event in which it is sampled, as shares of the timeout. */
const SLICE = 0.05;
const SAMPLED = 0.9;
/** An interruption is lost if it arrives during a sample, so a second one follows after this many milliseconds. */
const SECOND_INTERRUPTION_MS = 250;

let sampler: Sampler | undefined;
/** The worlds that are running. A handler or a check may start another run. */
const running: World[] = [];

class TimedGuard implements HangGuard {
  private readonly world: World;
  private readonly guarded: Guarded;
  private readonly host: SimulatedHost;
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

  constructor(world: World, guarded: Guarded) {
    this.world = world;
    this.guarded = guarded;
    this.host = world.guards.host as SimulatedHost;
    this.hangs = hangsOf(guarded.scenario);
    this.wholeMs = parsePeriod(guarded.limits.eventTimeout ?? DEFAULT_EVENT_TIMEOUT, 'limits.eventTimeout') / 1_000;
    this.timeoutMs = this.hangs.timeoutMs(this.wholeMs);
    this.sampler = this.hangs.has(this.wholeMs) ? (sampler ??= withRealHost(() => new Sampler())) : undefined;
  }

  private endEvent(): boolean {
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
    const slice = (): void => {
      this.beginEvent(hostTime());
      step = slices.next();
    };
    try {
      while (step?.done !== true) if (!this.returns(slice)) throw this.interrupted(asyncId, running.slice(depth));
      return step.value;
    } finally {
      running.length = depth - 1;
    }
  }

  private returns(slice: () => void): boolean {
    const timeoutMs = this.timeoutMs * (1 + SLICE);
    this.sliceEnd = hostTime() + this.timeoutMs * SLICE;
    if (this.sampler === undefined) return returnsWithin(timeoutMs, slice);
    let hasReturned = false;
    try {
      returnsWithin(timeoutMs + SECOND_INTERRUPTION_MS, () => (hasReturned = returnsWithin(timeoutMs, slice)));
    } finally {
      this.sampler.stop();
    }
    return hasReturned;
  }

  private beginEvent(now: number): void {
    this.eventStart = now;
    if (this.sampler === undefined) return;
    this.samples = [];
    this.sampler.begin(this.sample);
  }

  private takeSample(): void {
    if (hostTime() - this.eventStart > this.timeoutMs * SAMPLED) this.sampler?.stop();
    else this.samples.push(this.host.site());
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

const eventText = (world: World): string =>
  world.booting === undefined
    ? currentEventText(world)
    : `${world.booting.id} (${world.booting.role}), booting at ${instantText(world.now)},`;

/** Returns nothing for a sample that has only Orrery's and Node's frames, as between two promise jobs. */
function placeIn(sample: Error): Place[] {
  // The frames below the slice belong to the caller of the run.
  const lines = String(sample.stack).split('\n');
  const end = lines.findIndex((line) => line.includes(CALLER));
  const site = new Error('the code that never yields');
  site.stack = [String(site), ...lines.slice(1, end < 0 ? undefined : end)].join('\n');
  const name = callerPackage(site);
  const text = sourceLine(site) ?? (name && `the package ${name}`);
  return text === undefined ? [] : [{ text, site }];
}
