/** An actor's handlers in arrays indexed by message and timer number, so that dispatch needs no lookup by name. */
import type { Actor, ConservationRule, Flow } from './actor.ts';
import { checkActor } from '../guards/check-actor.ts';
import type { Context } from './context.ts';

export type HandlerStep = (state: unknown, payload: unknown, ctx: Context<unknown>) => unknown;
export type FlowHandler = (payload: unknown, ctx: Context<unknown>) => Flow<unknown>;
export type TimerStep = (state: unknown, ctx: Context<unknown>, data: unknown) => void;

/** Interns message names as numbers. Each world has one table. */
export class MessageNames {
  readonly names: string[] = [];
  private readonly numbers = new Map<string, number>();
  private lastName = '';
  private lastNumber = -1;

  of(name: string): number {
    // Consecutive messages often have the same name.
    if (name === this.lastName) return this.lastNumber;
    this.lastName = name;
    return (this.lastNumber = this.numberOf(name));
  }

  private numberOf(name: string): number {
    let number = this.numbers.get(name);
    if (number === undefined) {
      number = this.names.length;
      this.names.push(name);
      this.numbers.set(name, number);
    }
    return number;
  }
}

export class CompiledActor {
  readonly spec: Actor<unknown, Record<string, never>>;
  readonly steps: (HandlerStep | undefined)[] = [];
  readonly flows: (FlowHandler | undefined)[] = [];
  /** The optional flows, by message name. */
  readonly optionalFlows: Readonly<Record<string, FlowHandler>>;
  readonly controlMessages: readonly string[];
  readonly conservation: ConservationRule<unknown> | undefined;
  /** An actor has few timers, so a linear search is faster than a map. */
  readonly timerNames: string[];
  readonly timerSteps: TimerStep[];

  /** @throws ConfigError if the actor is malformed. */
  constructor(actor: Actor<never, never>, messages: MessageNames) {
    checkActor(actor);
    this.spec = actor as unknown as Actor<unknown, Record<string, never>>;
    const on = (actor.on ?? {}) as unknown as Record<string, HandlerStep>;
    const flows = (actor.flows ?? {}) as unknown as Record<string, FlowHandler>;
    for (const name of Object.keys(on)) this.steps[messages.of(name)] = on[name];
    for (const name of Object.keys(flows)) this.flows[messages.of(name)] = flows[name];
    this.optionalFlows = { ...this.spec.optionalFlows } as Record<string, FlowHandler>;
    this.controlMessages = actor.controlMessages ?? ['health'];
    this.conservation = this.spec.conservation;
    const timers = (actor.timers ?? {}) as unknown as Record<string, TimerStep>;
    this.timerNames = Object.keys(timers);
    this.timerSteps = this.timerNames.map((name) => timers[name] as TimerStep);
  }

  /** Returns the number of the timer with exactly this name, or −1. */
  timerNumber(name: string): number {
    const names = this.timerNames;
    for (let number = 0; number < names.length; number++) if (names[number] === name) return number;
    return -1;
  }
}
