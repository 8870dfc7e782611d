/**
 * The depth-first search that all linearizability checkers share. It moves from completion to completion. At each one
 * it places the completing step as late as possible ("just in time"), after any other open steps that it chooses. See
 * Wing and Gong, "Testing and verifying concurrent objects" (1993), and Lowe, "Testing for linearizability" (2017).
 *
 * A configuration is (next completion, open steps already placed, state, indefinite steps used), which takes a few
 * words for any length of history. A configuration that has failed is not visited again. Subclasses define the object's
 * behaviour.
 */
import type { Status } from '../core/verdict.ts';
import { ConfigurationMemo } from './configuration-memo.ts';
import { NONE, type Windows } from './search-window.ts';
import { FOREVER, type Span } from './span.ts';

export interface SearchResult<T extends Span> {
  readonly status: Status;
  /** The number of branching steps. Steps placed without a choice do not count. */
  readonly steps: number;
  /**
   * For a violation, the sequence number of the furthest completion that the search reached but could not pass. The
   * history before it is linearizable, so the culprit is this completion or a later one.
   */
  readonly reached: number;
  /** If the history is linearizable, the steps in a valid order. Optional steps may be absent. */
  readonly order?: readonly T[];
}

/** A configuration on the search stack, with the moves that remain to be tried. */
interface Frame {
  readonly value: number;
  readonly trail: number;
  readonly moves: readonly number[];
  next: number;
}

/** The move that drops the next completing step, which must be optional, as if it never happened. */
const EXPIRE = -2;

/**
 * A nogood: every configuration before completion `position` fails if it has used at least these counts of indefinite
 * steps, by class.
 */
interface DeadEnd {
  readonly position: number;
  readonly used: readonly number[];
}

/** The tags of undo-trail entries. Each entry is `4 × step + tag`. */
const PLACED = 0;
const PLACED_INDEFINITE = 1;
const PASSED_PLACED = 2;
const PASSED_EXPIRED = 3;

export abstract class IntervalSearch<T extends Span> {
  readonly steps: readonly T[];
  readonly windows: Windows;
  /** The open step in each slot, or NONE. */
  protected readonly open: Int32Array;
  /** The number of the object's current state. */
  protected value: number;
  private readonly budget: number;
  private readonly memo: ConfigurationMemo;
  /** One bit per slot, set if the slot's open step has been placed. */
  private readonly placed: Int32Array;
  /** For each class of indefinite steps, the number invoked so far. `used` is the number placed. */
  private readonly invoked: Int32Array;
  private readonly used: Int32Array;
  private readonly trail: number[] = [];
  private readonly frames: Frame[] = [];
  /** For each effect, the last enumeration of moves that listed it, so that equal effects are listed once. */
  private readonly listed: Int32Array;
  private enumeration = 0;
  private position = 0;
  private furthest = 0;
  private taken = 0;
  private begun = false;
  private readonly deadEnds: DeadEnd[] = [];
  /** The furthest completion reached since the last nogood was recorded. */
  private recent = 0;

  /** `steps` must be in invocation order. The result is `undecided` after `budget` branching steps. */
  constructor(steps: readonly T[], windows: Windows, initial: number, budget: number) {
    this.steps = steps;
    this.windows = windows;
    this.value = initial;
    this.budget = budget;
    this.open = new Int32Array(windows.slotCount).fill(NONE);
    this.placed = new Int32Array((windows.slotCount + 31) >>> 5);
    this.invoked = new Int32Array(windows.classes.length);
    this.used = new Int32Array(windows.classes.length);
    this.listed = new Int32Array(windows.effectCount * 2);
    this.memo = new ConfigurationMemo(windows.returns.length + 1, this.used.length);
  }

  /** Whether open step `i` may be placed now. */
  protected abstract allowed(i: number): boolean;
  /** Returns the number of the state after step `i`, which must be allowed. */
  protected abstract after(i: number): number;
  /**
   * Whether open step `i` is read-only and consistent with the current state. If so, it is placed without branching.
   */
  protected abstract agrees(i: number): boolean;
  /** Whether placing an optional step that is about to complete could help. */
  protected abstract worthPlacing(i: number): boolean;
  /** Adds step `i` to (1) or removes it from (-1) the counts of remaining steps. */
  protected abstract account(i: number, by: 1 | -1): void;
  /** Whether a linearization is still possible after optional step `i` has been dropped. */
  protected abstract survives(i: number): boolean;

  /** Starts or resumes the search. The result is `undecided` once it has taken `limit` branching steps in total. */
  run(limit = this.budget): SearchResult<T> {
    let outcome = this.begun ? 'open' : this.begin();
    while (outcome !== 'done') {
      const frame = this.frames.at(-1);
      if (frame === undefined) return { status: 'violated', steps: this.taken, reached: this.reached() };
      if (this.taken >= limit && frame.next < frame.moves.length)
        return { status: 'undecided', steps: this.taken, reached: this.reached() };
      this.undo(frame);
      const move = frame.moves[frame.next++];
      if (move === undefined) {
        this.frames.pop();
        continue;
      }
      this.taken++;
      outcome = this.take(move);
      if (outcome === 'open') this.enter();
    }
    return { status: 'held', steps: this.taken, reached: FOREVER, order: this.order() };
  }

  private begin(): 'done' | 'open' | 'dead' {
    this.begun = true;
    this.arrive(1);
    const outcome = this.settle();
    if (outcome === 'open') this.enter();
    return outcome;
  }

  private take(move: number): 'done' | 'open' | 'dead' {
    if (move !== EXPIRE) {
      this.place(move, this.after(move));
      return this.settle();
    }
    return this.expire(this.windows.returns[this.position] as number) ? this.settle() : 'dead';
  }

  /**
   * Advances as far as possible without branching: places consistent reads and passes the completions of placed steps.
   */
  private settle(): 'done' | 'open' | 'dead' {
    const { returns } = this.windows;
    for (;;) {
      this.placeObservers();
      if (this.position > this.furthest) this.furthest = this.position;
      if (this.position > this.recent) this.recent = this.position;
      if (this.position === returns.length) return 'done';
      const next = returns[this.position] as number;
      const isPlaced = this.isPlaced(this.windows.slot[next] as number);
      if (isPlaced) this.pass(next, true);
      else if ((this.steps[next] as T).required || this.worthPlacing(next)) return 'open';
      else if (!this.expire(next)) return 'dead';
    }
  }

  /** Drops an optional step and passes its completion. Returns false if no linearization is then possible. */
  private expire(i: number): boolean {
    this.pass(i, false);
    return this.survives(i);
  }

  /** Pushes the current configuration, unless it or one that dominates it has been visited. */
  private enter(): void {
    if (this.deadEnds.some(({ position, used }) => this.position < position && atLeast(this.used, used))) return;
    if (this.memo.seen(this.position, this.value, this.placed, this.used)) return;
    this.frames.push({ value: this.value, trail: this.trail.length, moves: this.moves(), next: 0 });
  }

  /** Returns the steps that can be placed next, in the order in which to try them. */
  private moves(): number[] {
    const { slotCount, effect, classes } = this.windows;
    const open: number[] = [];
    for (let s = 0; s < slotCount; s++) {
      const i = this.open[s] as number;
      if (i !== NONE && !this.isPlaced(s) && this.allowed(i)) open.push(i);
    }
    open.sort((a, b) => (this.steps[a] as T).ret - (this.steps[b] as T).ret);
    const stamp = ++this.enumeration;
    const moves: number[] = [];
    if (!(this.steps[this.windows.returns[this.position] as number] as T).required) moves.push(EXPIRE);
    for (const i of open) {
      const kind = 2 * (effect[i] as number) + ((this.steps[i] as T).required ? 1 : 0);
      if (this.listed[kind] === stamp) continue;
      this.listed[kind] = stamp;
      moves.push(i);
    }
    for (let c = 0; c < classes.length; c++) {
      const i = this.available(c);
      if (i === NONE || this.listed[2 * (effect[i] as number)] === stamp) continue;
      if (this.allowed(i)) moves.push(i);
    }
    return moves;
  }

  /** Returns the step that completes next, or undefined after the last completion. */
  protected next(): number | undefined {
    return this.windows.returns[this.position];
  }

  /** Returns the earliest unused step of a class of indefinite steps, or NONE if all invoked ones are used. */
  protected available(c: number): number {
    const used = this.used[c] as number;
    return used < (this.invoked[c] as number) ? ((this.windows.classes[c] as readonly number[])[used] as number) : NONE;
  }

  private placeObservers(): void {
    for (let s = 0; s < this.windows.slotCount; s++) {
      const i = this.open[s] as number;
      if (i !== NONE && !this.isPlaced(s) && this.agrees(i)) this.place(i, this.value);
    }
  }

  private place(i: number, value: number): void {
    const slot = this.windows.slot[i] as number;
    this.account(i, -1);
    this.value = value;
    if (slot === NONE) {
      this.countUsed(i, 1);
      this.trail.push(4 * i + PLACED_INDEFINITE);
    } else {
      this.mark(slot);
      this.trail.push(4 * i + PLACED);
    }
  }

  /** Passes the completion of `i`: frees its slot, and opens the steps invoked before the next completion. */
  private pass(i: number, isPlaced: boolean): void {
    const slot = this.windows.slot[i] as number;
    if (isPlaced) this.mark(slot);
    else this.account(i, -1);
    this.open[slot] = NONE;
    this.trail.push(4 * i + (isPlaced ? PASSED_PLACED : PASSED_EXPIRED));
    this.position++;
    this.arrive(1);
  }

  /** Opens (1) or closes (-1) the steps invoked between the last completion passed and the next one. */
  private arrive(sign: 1 | -1): void {
    const { firstArrival, slot, classOf } = this.windows;
    const end = firstArrival[this.position + 1] as number;
    for (let i = firstArrival[this.position] as number; i < end; i++) {
      const s = slot[i] as number;
      if (s !== NONE) this.open[s] = sign === 1 ? i : NONE;
      else this.invoked[classOf[i] as number] = (this.invoked[classOf[i] as number] as number) + sign;
    }
  }

  /** Restores the configuration of `frame`. */
  private undo(frame: Frame): void {
    while (this.trail.length > frame.trail) {
      const entry = this.trail.pop() as number;
      const i = Math.floor(entry / 4);
      const slot = this.windows.slot[i] as number;
      const tag = entry % 4;
      if (tag === PASSED_PLACED || tag === PASSED_EXPIRED) {
        this.arrive(-1);
        this.position--;
        this.open[slot] = i;
      }
      if (tag !== PASSED_PLACED) this.account(i, 1);
      if (tag === PLACED || tag === PASSED_PLACED) this.mark(slot);
      if (tag === PLACED_INDEFINITE) this.countUsed(i, -1);
    }
    this.value = frame.value;
  }

  private countUsed(i: number, by: 1 | -1): void {
    const c = this.windows.classOf[i] as number;
    this.used[c] = (this.used[c] as number) + by;
  }

  protected isPlaced(slot: number): boolean {
    return (((this.placed[slot >>> 5] as number) >>> (slot & 31)) & 1) === 1;
  }

  /** Toggles the placed bit of a slot. */
  private mark(slot: number): void {
    this.placed[slot >>> 5] = (this.placed[slot >>> 5] as number) ^ (1 << (slot & 31));
  }

  /** The index of the completion that the search has recently failed to pass. */
  get stuckAt(): number {
    return Math.min(this.recent, this.windows.returns.length - 1);
  }

  /**
   * Returns the counts of used indefinite steps at the current path's last choice before completion `position`, or
   * undefined if there was no choice.
   */
  usedBefore(position: number): readonly number[] | undefined {
    return this.path().findLast((choice) => choice.position < position)?.used;
  }

  /** Returns the counts of the nogoods that apply to completions after `position`. */
  deadAfter(position: number): (readonly number[])[] {
    return this.deadEnds.filter((dead) => dead.position > position).map(({ used }) => used);
  }

  /**
   * Records a nogood: every configuration before completion `position` fails if it has used at least `used` indefinite
   * steps. Then backjumps to the last choice to which the nogood does not apply.
   */
  giveUp(position: number, used: readonly number[]): void {
    this.deadEnds.push({ position, used });
    this.recent = 0;
    const dead = this.path().findIndex((choice) => choice.position < position && atLeast(choice.used, used));
    if (dead >= 0) this.frames.length = dead + 1;
    const frame = this.frames.at(-1);
    if (dead >= 0 && frame !== undefined) frame.next = frame.moves.length;
  }

  /** Returns the choice points of the current path, each with its position and the indefinite steps used until then. */
  private path(): DeadEnd[] {
    const used = this.used.map(() => 0);
    let position = 0;
    let entry = 0;
    return this.frames.map(({ trail }) => {
      for (; entry < trail; entry++) {
        const i = Math.floor((this.trail[entry] as number) / 4);
        const tag = (this.trail[entry] as number) % 4;
        if (tag === PLACED_INDEFINITE)
          used[this.windows.classOf[i] as number] = (used[this.windows.classOf[i] as number] as number) + 1;
        else if (tag !== PLACED) position++;
      }
      return { position, used: [...used] };
    });
  }

  private reached(): number {
    const i = this.windows.returns[this.furthest];
    return i === undefined ? FOREVER : (this.steps[i] as T).ret;
  }

  private order(): T[] {
    const order: T[] = [];
    for (const entry of this.trail) {
      if (entry % 4 === PLACED || entry % 4 === PLACED_INDEFINITE) order.push(this.steps[Math.floor(entry / 4)] as T);
    }
    return order;
  }
}

const atLeast = (counts: Int32Array | readonly number[], least: readonly number[]): boolean =>
  least.every((count, c) => (counts[c] as number) >= count);
