/**
 * A node's local clocks, with skew and drift.
 *
 * Two clocks share one oscillator. The *monotonic* clock starts at 0 and is never set, and timers and timeouts use it.
 * The *wall* clock adds an offset, which operators, faults and NTP can step and NTP can slew. With oscillator rate r =
 * 1 + drift: monotonic(t) = ∫ r dt, and wall(t) = offset + steps + ∫ (r + slew) dt. A frozen clock has rate 0. Actors
 * never see true time. Readings are integer microseconds.
 *
 * Invariants:
 * 1. The monotonic clock never goes back, because its rate is never negative and nothing steps it.
 * 2. A change of rate changes no reading at that instant.
 * 3. Each `unfreeze` ends one earlier `freeze`, and a clock runs again after the last.
 */
import { assert } from '../../base/assert.ts';
import { parseOffset, type Duration, type Micros } from '../../base/time.ts';
import { credit, type Effect } from '../effect.ts';

/** The skew and drift of a node's clock. */
export interface ClockOptions {
  /**
   * The initial clock skew: wall clock minus true time, in µs or with a unit. It may be negative, as in `'-2s'`.
   * @defaultValue `0`
   */
  offset?: Duration;
  /**
   * The clock drift in parts per million: 200 gains 200 µs per second. It must be above −1,000,000.
   * @defaultValue `0`
   */
  driftPpm?: number;
}

/** A change of a clock: its time, both readings at that time, and the new rate of each in local µs per true µs. */
export type ClockTurn = readonly [at: Micros, monotonic: number, wall: number, rate: number, wallRate: number];

/** The maximum number of changes kept. Beyond it, every second one is dropped. */
const MAX_TURNS = 2_048;

/** A piecewise linear clock. */
class Segment {
  base: number;
  since: Micros = 0;
  rate: number;

  constructor(base: number, rate: number) {
    this.base = base;
    this.rate = rate;
  }

  read(now: Micros): number {
    if (this.rate === 1 && this.since === 0 && this.base === 0) return now;
    // After a rate change, the base can be fractional.
    return Math.floor(this.base + (now - this.since) * this.rate);
  }

  turn(now: Micros, rate: number): void {
    this.base += (now - this.since) * this.rate;
    this.since = now;
    this.rate = rate;
  }
}

export type ClockFace = 'wall' | 'monotonic';

export class NodeClock {
  private readonly monotonicSegment: Segment;
  private readonly wallSegment: Segment;
  private readonly virtual: { readonly now: Micros };
  private readonly ownDrift: number;
  /** The drifts that faults add, in parts per million. */
  private readonly addedDrifts: number[] = [];
  private drift: number;
  /** A wall-clock error that NTP cannot detect. */
  private affectedReads = 0;
  private slew = 0;
  private wallFrozen = 0;
  private monotonicFrozen = 0;
  /** Whether the node has read its wall clock. */
  wasRead = false;
  /** Whether it has read the time of its start, which only an earlier fault changes. */
  wasStartRead = false;
  /** The active clock faults. Each reading of the affected clock counts as an effect. */
  readonly wallEffects: Effect[] = [];
  readonly monotonicEffects: Effect[] = [];
  /**
   * The node, which is notified when the rate of timers changes, and of a reading under a fault. V8 allocates a
   * function literal that is assigned to a field in the old generation, so a callback would keep the world of a
   * finished run alive until a full collection.
   */
  owner: { rateChanged(oldRate: number, newRate: number): void; readWrongClock(): void } | undefined = undefined;
  /**
   * The clock's changes, for reports. It is empty while the clock shows true time, and undefined if changes are not
   * recorded.
   */
  readonly turns: ClockTurn[] | undefined;
  /** The true time at which the node's process started, and both readings at that time. */
  start: { readonly at: Micros; readonly monotonic: number; readonly wall: number };

  /** If `kept` is true, the clock records its changes. */
  constructor(virtual: { readonly now: Micros }, options: ClockOptions = {}, kept = false) {
    this.virtual = virtual;
    this.ownDrift = options.driftPpm ?? 0;
    this.drift = this.ownDrift / 1_000_000;
    const rate = 1 + this.drift;
    const offset = parseOffset(options.offset ?? 0, 'clock.offset');
    this.monotonicSegment = new Segment(0, rate);
    this.wallSegment = new Segment(offset, rate);
    this.start = { at: 0, monotonic: 0, wall: offset };
    this.turns = kept ? [] : undefined;
    // The clock is created lazily, possibly long after the start, so the first entry is for time 0.
    if (offset !== 0 || rate !== 1) this.turns?.push([0, 0, offset, rate, rate]);
  }

  /** The local monotonic time, in µs. */
  get monotonic(): number {
    if (this.monotonicEffects.length > 0) credit(this.monotonicEffects);
    return this.monotonicSegment.read(this.virtual.now);
  }

  /** The local wall-clock time, in µs since the start of the run. A step can move it backwards. */
  get wall(): number {
    this.wasRead = true;
    if (this.wallEffects.length === 0) return this.wallReading;
    credit(this.wallEffects);
    this.owner?.readWrongClock();
    return this.wallReading;
  }

  /** The same for an observer, whose reading is no effect of a fault. */
  get wallReading(): number {
    return this.wallSegment.read(this.virtual.now) + this.affectedReads;
  }

  /** The wall-clock time at which the process started. */
  get wallAtStart(): number {
    this.wasStartRead = true;
    this.wasRead = true;
    if (this.start.wall !== this.start.at && this.wallEffects.length > 0) {
      credit(this.wallEffects);
      this.owner?.readWrongClock();
    }
    return this.start.wall;
  }

  /** Notes that a new process starts. This is no effect of a clock fault. */
  restart(): void {
    const { now } = this.virtual;
    const wall = this.wallSegment.read(now) + this.affectedReads;
    this.start = { at: now, monotonic: this.monotonicSegment.read(now), wall };
  }

  /** The wall clock's offset from true time as NTP measures it, in µs. Actors must not read it. */
  get wallError(): number {
    return this.wallSegment.read(this.virtual.now) - this.virtual.now;
  }

  /** The rate of timers, in local microseconds per true microsecond. It is 0 while the clock is frozen. */
  get rate(): number {
    return this.monotonicSegment.rate;
  }

  /** Converts a duration on the monotonic clock to true time, at the current rate. */
  trueDelay(local: Micros): Micros {
    const rate = this.monotonicSegment.rate;
    if (rate === 1) return local;
    if (this.monotonicEffects.length > 0) credit(this.monotonicEffects);
    return Math.ceil(local / rate);
  }

  /** Sets the wall clock forward (or back, when negative) by `by` µs. */
  step(by: number): void {
    this.wallSegment.base += by;
    this.keepTurn();
  }

  /** Shifts the wall clock by `by` µs in a way that NTP cannot detect, as if its time source were wrong too. */
  mislead(by: number): void {
    this.affectedReads += by;
    // The nodes boot before the faults of the first instant begin.
    if (this.virtual.now === this.start.at) this.restart();
    this.keepTurn();
  }

  /** Adds drift to the oscillator. */
  addDrift(ppm: number): void {
    this.addedDrifts.push(ppm);
    this.sumDrifts();
  }

  /** Removes a drift that `addDrift` added. */
  removeDrift(ppm: number): void {
    const at = this.addedDrifts.indexOf(ppm);
    if (at >= 0) this.addedDrifts.splice(at, 1);
    this.sumDrifts();
  }

  /** Recomputes the sum from scratch, so that removing a drift leaves no rounding error. */
  private sumDrifts(): void {
    this.drift = this.addedDrifts.reduce((sum, ppm) => sum + ppm, this.ownDrift) / 1_000_000;
    this.turn();
  }

  /** Sets NTP's slew: an extra wall-clock rate in parts per million. 0 ends it. */
  setSlew(ppm: number): void {
    this.slew = ppm / 1_000_000;
    this.turn();
  }

  /** Freezes the wall or monotonic clock. Freezes nest. A frozen monotonic clock fires no timers. */
  freeze(face: ClockFace): void {
    if (face === 'wall') this.wallFrozen++;
    else this.monotonicFrozen++;
    this.turn();
  }

  unfreeze(face: ClockFace): void {
    if (face === 'wall') this.wallFrozen--;
    else this.monotonicFrozen--;
    assert(this.wallFrozen >= 0 && this.monotonicFrozen >= 0, `the ${face} clock is not frozen`);
    this.turn();
  }

  private turn(): void {
    const now = this.virtual.now;
    const oldRate = this.monotonicSegment.rate;
    const newRate = this.monotonicFrozen > 0 ? 0 : Math.max(0, 1 + this.drift);
    const wallRate = this.wallFrozen > 0 ? 0 : Math.max(0, 1 + this.drift + this.slew);
    this.monotonicSegment.turn(now, newRate);
    this.wallSegment.turn(now, wallRate);
    this.keepTurn();
    if (newRate !== oldRate) this.owner?.rateChanged(oldRate, newRate);
  }

  private keepTurn(): void {
    const { turns, monotonicSegment, wallSegment } = this;
    if (turns === undefined) return;
    const { now } = this.virtual;
    if (turns.at(-1)?.[0] === now) turns.pop();
    const wall = wallSegment.read(now) + this.affectedReads;
    turns.push([now, monotonicSegment.read(now), wall, monotonicSegment.rate, wallSegment.rate]);
    if (turns.length > MAX_TURNS) for (let i = 1; i < turns.length; i++) turns.splice(i, 1);
  }
}
