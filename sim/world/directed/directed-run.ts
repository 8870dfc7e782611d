/** The event loop of a directed run, in which a director chooses each next event. */
import { SimulationError } from '../../base/errors.ts';
import { instantText, type Micros } from '../../base/time.ts';
import { slicesUntil, type EngineStatistics, type Slices } from '../../kernel/engine.ts';
import type { Limits } from '../../kernel/limits.ts';
import type { GeneratorWatcher } from '../../random/generator-watcher.ts';
import { directedDraws, type Draw } from './directed-draws.ts';
import type { Alternative, ChosenOrder, Director, OrderRules, Position } from './director.ts';
import { EventKind } from '../event-kind.ts';
import type { Node } from '../nodes/node.ts';
import type { Op } from '../flows/op.ts';
import { OrderState } from './order-state.ts';
import { eventText, PendingEvents, type Candidate } from './pending-events.ts';
import type { World } from '../world.ts';

interface Offer extends Candidate {
  readonly act: Exclude<Alternative['act'], 'draw'>;
}

export class DirectedRun implements Position {
  /** The watcher for the generators of this run. */
  readonly draws: GeneratorWatcher;
  private readonly world: World;
  private readonly director: Director;
  private readonly rules: OrderRules;
  private readonly pending: PendingEvents;
  private readonly present: OrderState;
  /** True from the boot of the nodes to the last event. Draws in `build` and in checks of the result are no decisions. */
  private isRunning = false;
  private readonly taken: number[] = [];
  private drops = 0;
  private duplicates = 0;

  constructor(world: World, director: Director) {
    this.world = world;
    this.director = director;
    this.rules = director.rules;
    const fixed = (stream: string): void => director.fixedBySeed?.(stream);
    this.pending = new PendingEvents(world, director.rules, fixed);
    this.present = new OrderState(world);
    this.draws = directedDraws(world.seed, fixed, (draw) => this.draw(draw));
  }

  /** Must be called before the nodes boot. */
  begin(): void {
    this.isRunning = true;
  }

  /**
   * Runs every event up to and including `until` in the order that the director chooses, then advances the clock to
   * `until`. It is the counterpart of `slicesUntil`, with the same limits.
   */
  *slicesUntil(until: Micros, limits: Limits, dispatch: () => void, isOver?: () => boolean): Slices<EngineStatistics> {
    const { world } = this;
    this.present.booted();
    const { engine, isCut } = yield* this.direct(until, limits, dispatch, isOver);
    this.isRunning = false;
    if (!isCut) {
      if (!world.queue.isClosed) world.queue.advanceTo(until);
      return { ...engine, reached: world.now };
    }
    this.catchUp();
    const left = { ...limits, maxEvents: limits.maxEvents - engine.events };
    const rest = yield* slicesUntil(world.queue, until, left, dispatch, isOver);
    const mostAtOneInstant = Math.max(engine.mostAtOneInstant, rest.mostAtOneInstant);
    return { events: engine.events + rest.events, reached: rest.reached, mostAtOneInstant };
  }

  get choices(): number {
    return this.taken.length;
  }

  get chains(): number {
    return this.pending.chains;
  }

  state(): string {
    return this.present.fingerprint(this.world.now);
  }

  get order(): ChosenOrder {
    const length = this.taken.findLastIndex((index) => index > 0) + 1;
    return { ...this.rules, taken: this.taken.slice(0, length) };
  }

  /** Runs until no event is left, or until the limit on decisions is reached (`isCut`). */
  private *direct(
    until: Micros,
    limits: Limits,
    dispatch: () => void,
    isOver?: () => boolean,
  ): Slices<{ readonly engine: EngineStatistics; readonly isCut: boolean }> {
    const { world } = this;
    let events = 0;
    let instant = -1;
    let atInstant = 0;
    let mostAtOneInstant = 0;
    if (until > limits.maxTime)
      refuse('max-time', `the run would last ${instantText(until)}, more than ${instantText(limits.maxTime)}`);
    this.pending.update(undefined);
    while (this.choices < this.rules.choices) {
      const candidates = world.queue.isClosed ? [] : this.pending.candidates(until);
      if (candidates.length === 0) return { engine: { events, reached: world.now, mostAtOneInstant }, isCut: false };
      this.perform(this.decide(candidates), dispatch);
      if (isOver?.() === true) yield;
      atInstant = world.now === instant ? atInstant + 1 : 1;
      instant = world.now;
      mostAtOneInstant = Math.max(mostAtOneInstant, atInstant);
      if (++events > limits.maxEvents)
        refuse('max-events', `more than ${limits.maxEvents} events, at ${instantText(instant)}`);
      if (atInstant > limits.maxEventsAtOneInstant)
        refuse('livelock', `virtual time is not advancing beyond ${instantText(instant)}`);
    }
    return { engine: { events, reached: world.now, mostAtOneInstant }, isCut: true };
  }

  private decide(candidates: readonly Candidate[]): Offer {
    const offers = candidates.map((candidate): Offer => ({ ...candidate, act: 'happen' }));
    const loose = candidates.filter(({ event }) => event.travels && event.line === '');
    if (this.drops < this.rules.drops) offers.push(...loose.map((candidate): Offer => ({ ...candidate, act: 'drop' })));
    if (this.duplicates < this.rules.duplicates)
      offers.push(...loose.map((candidate): Offer => ({ ...candidate, act: 'duplicate' })));
    if (offers.length === 1) return offers[0] as Offer;
    const alternatives = offers.map(({ act, event }): Alternative => {
      return { act, event: event.name, chain: event.chain, text: () => eventText(this.world, event) };
    });
    const index = this.choose(alternatives);
    const offer = offers[index] as Offer;
    if (offer.act === 'happen') this.pending.delay(candidates.slice(0, index));
    return offer;
  }

  /** Returns the value of a random draw, or undefined if the draw is not a decision. */
  private draw({ size, sampled, text, isOrder }: Draw): number | undefined {
    const { randomValues = 0, choices } = this.rules;
    if (!this.isRunning || (size > randomValues && !isOrder) || this.choices >= choices) return undefined;
    const others = Array.from({ length: size }, (_, value) => value).filter((value) => value !== sampled);
    const values = [sampled, ...others];
    const alternatives = values.map((value): Alternative => {
      return { act: 'draw', event: `draw ${value}`, chain: -1, text: () => text(value) };
    });
    const value = values[this.choose(alternatives)] as number;
    this.present.drew(value);
    return value;
  }

  private choose(alternatives: readonly Alternative[]): number {
    const index = this.director.choose(alternatives, this);
    if (alternatives[index] === undefined)
      refuse('order', `the director chose alternative ${index} of ${alternatives.length}`);
    this.taken.push(index);
    return index;
  }

  private perform({ event, at, act }: Offer, dispatch: () => void): void {
    const { world, present } = this;
    const { queue, network } = world;
    queue.take(event.handle, at);
    if (act === 'drop') {
      const { kind, a, payload, c, cause } = queue;
      network.dropped++;
      world.traffic?.tick();
      world.traffic?.lost(event.from, event.node, kind, payload);
      const from = world.nodes[event.from] as Node;
      const to = world.nodes[event.node] as Node;
      world.trace?.dropped(from, to, { kind, message: a, payload, sizeBytes: 0, index: c, cause }, 'loss');
      this.drops++;
      present.dropped(event.name);
    } else {
      if (act === 'duplicate') {
        network.noteCopy(queue);
        this.duplicates++;
        this.reschedule(Math.max(event.due, at + 1));
      }
      present.begin(act === 'duplicate' ? `${event.name} twice` : event.name);
      dispatch();
      present.handled(event.node, at);
    }
    this.pending.update(event);
  }

  /** Reschedules the event that was just taken from the queue. */
  private reschedule(at: Micros): number {
    const { queue } = this.world;
    const before = queue.currentCause;
    queue.currentCause = queue.cause;
    const handle = queue.push(at, queue.kind, queue.node, queue.a, queue.b, queue.c, queue.payload);
    queue.currentCause = before;
    return handle;
  }

  /** Reschedules the events that the director made overdue for the current time. */
  private catchUp(): void {
    const { world } = this;
    const { all } = this.pending;
    if (all.every(({ due }) => due >= world.now)) return;
    // Timers and streams keep their order, so the events that are due exactly now move behind the overdue ones.
    const overdue = all.filter(({ due }) => due <= world.now).sort((x, y) => x.due - y.due);
    for (const event of overdue) {
      world.queue.take(event.handle, world.now);
      const handle = this.reschedule(world.now);
      if (event.kind === EventKind.timer) world.timers.set(world.queue.b, handle);
      else if (event.kind === EventKind.wake) (event.payload as Op<unknown>).alarmMoved(handle);
    }
  }
}

function refuse(rule: string, message: string): never {
  throw new SimulationError(rule, message);
}
