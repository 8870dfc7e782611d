/** Tracks the pending events of a directed run, and which of them may happen next under the rules in director.ts. */
import { NEVER, type Micros } from '../../base/time.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import { CallOp, type Response } from '../calls/call.ts';
import type { OrderRules } from './director.ts';
import { TimerWait } from '../host/timer.ts';
import { EventKind } from '../event-kind.ts';
import type { Node } from '../nodes/node.ts';
import { isPooled } from '../connections/pooled-connections.ts';
import type { World } from '../world.ts';

export interface PendingEvent {
  readonly handle: EventHandle;
  readonly sequence: number;
  /** The originally scheduled time. */
  readonly due: Micros;
  readonly kind: number;
  /** The node's index, or −1 for an engine event. */
  readonly node: number;
  readonly a: number;
  /** The sender's index, for a message. */
  readonly from: number;
  /** The position on its link, for a message. */
  readonly index: number;
  readonly payload: unknown;
  /** True for a message in flight. */
  readonly travels: boolean;
  /**
   * The event's FIFO group, or '' for none. A stream keeps its send order, and a node's timers keep their time order.
   */
  readonly line: string;
  /** The time at which the event was scheduled. */
  readonly since: Micros;
  /** See `Alternative.event`. */
  readonly name: string;
  readonly chain: number;
}

/** An event that may happen next, and the time at which it would. */
export interface Candidate {
  readonly event: PendingEvent;
  readonly at: Micros;
}

type Found = Omit<PendingEvent, 'travels' | 'line' | 'since' | 'name' | 'chain'>;

export class PendingEvents {
  private readonly world: World;
  private readonly rules: OrderRules;
  private readonly fixed: (stream: string) => void;
  /** The pending events, in scheduling order. */
  private events: PendingEvent[] = [];
  private lastSequence = 0;
  private readonly serials = new Map<string, number>();
  private readonly timerChains = new Map<string, number>();
  /** The messages in flight that the director has passed over. */
  private readonly delayed = new Set<PendingEvent>();
  /** The number of causal chains so far. */
  chains = 0;

  /** `fixed` is called with the name of a link whose sampled latency the director cannot replace. */
  constructor(world: World, rules: OrderRules, fixed: (stream: string) => void) {
    this.world = world;
    this.rules = rules;
    this.fixed = fixed;
  }

  /** Adds newly scheduled events and removes those that are no longer pending. `handled` is the event that just ran. */
  update(handled: PendingEvent | undefined): void {
    const { queue } = this.world;
    const found: Found[] = [];
    queue.forEachPending((handle, due, kind, node, a, from, index, payload) => {
      const sequence = queue.sequenceOf(handle);
      if (sequence > this.lastSequence) found.push({ handle, sequence, due, kind, node, a, from, index, payload });
    });
    found.sort((x, y) => x.sequence - y.sequence);
    this.lastSequence = found.at(-1)?.sequence ?? this.lastSequence;
    this.events = this.events.filter(({ handle }) => queue.isPending(handle));
    let open = handled !== undefined && (handled.travels || this.isFree(handled)) ? handled.chain : undefined;
    for (const event of found) {
      const taken = this.entry(event, open, handled?.node ?? -1);
      if (!taken.travels) this.reportLatency(taken, handled);
      if (taken.chain === open) open = undefined;
      this.events.push(taken);
    }
  }

  get all(): readonly PendingEvent[] {
    return this.events;
  }

  /** Creates the entry for a new event. `by` is the node whose step scheduled it, or −1 for the engine. */
  private entry(event: Found, open: number | undefined, by: number): PendingEvent {
    const { world } = this;
    const { handle, sequence, due, kind, node, a, from, index, payload } = event;
    // A message that is due immediately, or was held at its destination, is no longer in flight.
    const isInFlight = kind <= EventKind.response && from !== node && index >= 0 && due > world.now;
    const travels = isInFlight && this.mayDelay(event);
    const timers = this.timersOf(node, by);
    const place = travels ? `${world.nodes[from]?.id}→${world.nodes[node]?.id}` : timers;
    const link = travels
      ? world.network.linkOf(world.nodes[from] as Node, world.nodes[node] as Node, payload)
      : undefined;
    const isStream = link?.law.transport === 'stream' && !isPooled(link, kind);
    const line = isStream ? place : travels || this.isFree(event) ? '' : timers;
    const serial = (this.serials.get(place) ?? 0) + 1;
    this.serials.set(place, serial);
    const chain = travels || this.isFree(event) ? (open ?? this.chains++) : this.timerChain(line);
    const name = `${place}${travels ? '#' : '@'}${serial}`;
    return { handle, sequence, due, kind, node, a, from, index, payload, travels, line, since: world.now, name, chain };
  }

  /** Reports a message that keeps its sampled latency, because its link is exempt or the sample is 0. */
  private reportLatency({ kind, from, node, index, due }: Found, handled: PendingEvent | undefined): void {
    const { now, nodes, network } = this.world;
    if (kind > EventKind.response || from === node || index < 0) return;
    // The end of a pause schedules the messages that had already arrived.
    if (due === now && handled?.node === -1) return;
    const link = network.link(nodes[from] as Node, nodes[node] as Node);
    if (link.law.latency.spec.kind !== 'constant') this.fixed(`latency/${link.from.id}→${link.to.id}`);
  }

  /** Names a group of timers after the node that owns or caused them, so that the name is the same in every order. */
  private timersOf(node: number, by: number): string {
    const { nodes } = this.world;
    return nodes[node]?.id ?? (by < 0 ? 'world' : `world(${nodes[by]?.id})`);
  }

  private timerChain(line: string): number {
    let chain = this.timerChains.get(line);
    if (chain === undefined) this.timerChains.set(line, (chain = this.chains++));
    return chain;
  }

  private mayDelay({ kind, from, node }: Found): boolean {
    return this.world.topology.mayDelay(kind <= EventKind.response ? from : node, node);
  }

  /** Returns true for a timer that may overtake the other timers of its node. */
  private isFree({ kind }: { readonly kind: number }): boolean {
    return this.rules.timers === 'any' && (kind === EventKind.timer || kind === EventKind.wake);
  }

  /** Moves messages that were passed over behind the other messages, but before the next clock advance. */
  delay(passed: readonly Candidate[]): void {
    for (const { event } of passed) if (event.travels) this.delayed.add(event);
  }

  /** Sorts the events by their scheduled times, except for messages that were passed over. */
  private inOrder(): PendingEvent[] {
    const { now } = this.world;
    let next = Infinity;
    for (const { travels, due } of this.events) if (!travels && due < next) next = due;
    const rank = (event: PendingEvent): number => (event.travels ? (this.delayed.has(event) ? 1 : 0) : 2);
    const instant = (event: PendingEvent): Micros =>
      Math.max(now, event.due, this.soonest(event), this.delayed.has(event) ? next : 0);
    return this.events.toSorted((x, y) => {
      const atX = instant(x);
      const atY = instant(y);
      return atX < atY ? -1 : atX > atY ? 1 : rank(x) - rank(y) || x.sequence - y.sequence;
    });
  }

  private soonest({ travels, since, due }: PendingEvent): Micros {
    return travels ? since + this.rules.latency.atLeast : due;
  }

  /** Returns the events that may happen next, no later than `until`, in default order. */
  candidates(until: Micros): Candidate[] {
    const { now } = this.world;
    const { atMost = NEVER } = this.rules.latency;
    const candidates: Candidate[] = [];
    // No event may happen after the deadline of another pending event.
    let latest = until;
    const heads = this.heads();
    for (const event of this.inOrder()) {
      if (event.travels) latest = Math.min(latest, Math.max(now, event.since + atMost));
      else if (this.rules.timers === 'clock') latest = Math.min(latest, event.due);
      if (!this.mayDelay(event)) latest = Math.min(latest, Math.max(now, event.due, this.soonest(event)));
      if (event.line !== '' && heads.get(event.line) !== event) continue;
      candidates.push({ event, at: Math.max(now, this.soonest(event)) });
    }
    const possible = candidates.filter(({ at }) => at <= latest);
    // A tie among events that the director may not delay is not a decision.
    return possible.some(({ event }) => this.mayDelay(event)) ? possible : possible.slice(0, 1);
  }

  /** Returns the first event of each FIFO group. */
  private heads(): Map<string, PendingEvent> {
    const heads = new Map<string, PendingEvent>();
    for (const event of this.events) {
      if (event.line === '') continue;
      const head = heads.get(event.line);
      if (head === undefined || (!event.travels && event.due < head.due)) heads.set(event.line, event);
    }
    return heads;
  }
}

/** Returns a readable description of an event. */
export function eventText(world: World, { kind, node, a, from, payload }: PendingEvent): string {
  const receiver = world.nodes[node];
  if (receiver === undefined) return 'the world: a fault, a restart, a retransmission';
  if (kind === EventKind.timer) return `timer ${receiver.actor.timerNames[a]} of ${receiver.id}`;
  if (payload instanceof TimerWait) return `timer ${payload.name} of ${receiver.id}`;
  if (kind === EventKind.wake) {
    return payload instanceof CallOp
      ? `timeout of ${receiver.id} for ${payload.message} to ${payload.to.id}`
      : `wake of ${receiver.id}`;
  }
  const path = `${world.nodes[from]?.id}→${receiver.id}`;
  if (kind !== EventKind.response) return `${world.messages.names[a]} ${path}`;
  const { call, succeeded } = payload as Response;
  return `${call.message} ${succeeded ? 'reply' : 'error'} ${path}`;
}
