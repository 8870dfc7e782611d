/**
 * Samples the times of the jobs on a machine's thread pool.
 *
 * Each machine of a run gets its own profile (swarm testing: Groce et al., ISSTA 2012). With narrow times, concurrent
 * chains of calls advance in step. With frequent stalls, one chain overtakes another. Stalls take a limited share of
 * the time, so they reorder a program's work but do not overload it.
 */
import { RandomStream, type World } from '../../../sim/internal.ts';

/** A log-uniform range from `least` microseconds to `least * 2 ** doublings`. */
interface Range {
  readonly least: number;
  readonly doublings: number;
}

/** The times of one job, in microseconds. */
export interface JobTimes {
  /** From the job's start to its effect. With 0, the effect precedes the caller's next statement. */
  readonly effect: number;
  /** From the effect until the thread is free and has signalled the event loop. */
  readonly finish: number;
  /** From that signal until the event loop polls. */
  readonly wakeUp: number;
}

/** The ranges of one step of a job, from narrow to wide. A trip through a real pool takes about 50 µs. */
const STEPS: readonly Range[] = [
  { least: 16, doublings: 1 },
  { least: 4, doublings: 5 },
  { least: 1, doublings: 8 },
];

/** A stall stands for a thread that the kernel has preempted, or for a slow device. */
const STALL: Range = { least: 256, doublings: 6 };
const FREQUENT_STALLS: readonly number[] = [0.3, 0.6];
const STALL_CHANCES: readonly number[] = [0.002, 0.05, ...FREQUENT_STALLS];
/** Some job is stalled for at most this share of the elapsed time, plus a burst in microseconds. */
const STALL_SHARE = 0.5;
const STALL_BURST = 50_000;

/** The chance that a job takes effect at once, as when its thread preempts the caller. */
const IMMEDIATE_CHANCE = 0.15;
/** Such a job finishes within this many iterations of a busy event loop, which take 1 µs each. */
const IMMEDIATE_ITERATIONS = 3;
/** The chance that a thread is interrupted between its effect and its signal. */
const INTERRUPT_CHANCE = 0.25;
/** The chance that the event loop wakes up late enough to collect further results. */
const LATE_CHANCE = 0.5;

/** Computation keeps its real duration up to this many microseconds. */
const FULL_COST = 1_000;

/** Longer computation grows with the square root: its order is kept, but password hashing does not saturate the pool. */
const durationOf = (cost: number): number => Math.floor(cost <= FULL_COST ? cost : Math.sqrt(cost * FULL_COST));

export class PoolTiming {
  private readonly random: RandomStream;
  /** A search of event orders decides the draws of these two streams. */
  private readonly immediate: RandomStream;
  private readonly stalls: RandomStream;
  private readonly world: Pick<World, 'seed' | 'now' | 'network'>;
  private profile: { readonly step: Range; readonly stallChance: number } | undefined;
  private budget = STALL_BURST;
  private refilledAt = 0;
  private stalledUntil = 0;

  constructor(world: PoolTiming['world'], machine: string) {
    const { seed } = world;
    this.random = new RandomStream(seed, `thread-pool/${machine}/times`);
    this.immediate = new RandomStream(seed, `thread-pool/${machine}/immediate`);
    this.stalls = new RandomStream(seed, `thread-pool/${machine}/stall`);
    this.world = world;
  }

  /**
   * @param cost The job's computation on a real machine, in microseconds.
   * @param overlaps Whether another job is pending. Only then is the job's speed a decision in a search of orders.
   */
  sample(cost: number, overlaps: boolean): JobTimes {
    const { random } = this;
    const { step, stallChance } = (this.profile ??= {
      step: random.pick(STEPS),
      stallChance: random.pick(this.world.network.variedTiming === undefined ? STALL_CHANCES : FREQUENT_STALLS),
    });
    const happens = (stream: RandomStream, p: number): boolean => (overlaps ? stream.chance(p) : stream.next() < p);
    const work = durationOf(cost);
    if (happens(this.immediate, IMMEDIATE_CHANCE))
      return { effect: work, finish: random.int(IMMEDIATE_ITERATIONS), wakeUp: 0 };
    const stall = happens(this.stalls, stallChance) ? this.stall() : 0;
    const isInterrupted = random.next() < INTERRUPT_CHANCE;
    // Equal computations differ by up to a quarter.
    const effect = this.within(step) + work + Math.floor((work * random.next()) / 4);
    return {
      effect: isInterrupted ? effect : effect + stall,
      finish: isInterrupted ? this.within(step) + stall : 0,
      wakeUp: random.next() < LATE_CHANCE ? this.within(step) : 0,
    };
  }

  private stall(): number {
    const { now } = this.world;
    this.budget = Math.min(STALL_BURST, this.budget + (now - this.refilledAt) * STALL_SHARE);
    this.refilledAt = now;
    const stall = this.world.network.variedTiming?.delayToGrid(this.random, now) ?? this.within(STALL);
    const added = Math.max(0, now + stall - Math.max(now, this.stalledUntil));
    if (added > this.budget) return 0;
    this.budget -= added;
    this.stalledUntil = Math.max(this.stalledUntil, now + stall);
    return stall;
  }

  /** It avoids `Math.pow`, whose last digit differs between versions of V8. */
  private within({ least, doublings }: Range): number {
    const position = this.random.next() * doublings;
    return Math.floor((least << Math.floor(position)) * (1 + (position % 1)));
  }
}
