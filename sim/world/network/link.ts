/**
 * A directed link and the faults that affect it. A link gets an object only if it has state beyond its message count:
 * its own settings, faults, or held or retransmitted messages. Most links never need one (network.ts).
 *
 * The kinds of disturbance differ in how they treat messages that are already in flight:
 *
 * - *drop* (partition): messages sent or arriving during the fault are lost. A stream retransmits them.
 * - *hold* (clog): messages sent or arriving are held, and released in order when the fault ends. None is lost.
 * - *stop* (stall): the first send pauses the sender, and the message leaves when it resumes. Messages in flight are
 *   unaffected.
 * - *delay* (slow, jitter): new messages take longer. Messages in flight are unaffected.
 * - *loss, duplicate, reorder, bandwidth*: only new messages are affected.
 */
import type { Micros } from '../../base/time.ts';
import type { Sampler } from '../../random/sampler.ts';
import { KeyedRandom } from '../../random/keyed-random.ts';
import type { Effect } from '../effect.ts';
import type { Node } from '../nodes/node.ts';
import type { Envelope } from './network.ts';

export type Disturbance =
  | { readonly kind: 'drop' }
  | { readonly kind: 'hold' }
  | {
      readonly kind: 'stop';
      /** Pauses the sender, on the first call only. */
      readonly stop: () => void;
    }
  | {
      readonly kind: 'delay';
      readonly extra?: Sampler;
      readonly factor?: number;
      /** Whether `extra` is sampled once per link instead of once per message. */
      readonly perLink?: boolean;
      readonly messages?: MessageShare['messages'];
    }
  | (MessageShare & { readonly kind: 'loss' | 'duplicate' })
  | (MessageShare & { readonly kind: 'reorder'; readonly window: Micros })
  | { readonly kind: 'bandwidth'; readonly bytesPerSecond: number }
  | { readonly kind: 'shared-bandwidth'; readonly wire: Wire };

/** The messages that a disturbance affects: a random share of all, or of those with these keys. */
export interface MessageShare {
  readonly probability: number;
  readonly messages?: ReadonlySet<string> | undefined;
}

/** Returns where a fault splits `length` bytes of TCP data between two nodes, and whether the connection breaks there. */
export type Splitter = (
  from: string,
  to: string,
  length: number,
) => { readonly offset: number; readonly reset: boolean } | undefined;

/** Bandwidth that several links share. It transmits one message at a time. */
export interface Wire {
  readonly bytesPerSecond: number;
  /** The time at which all queued bytes have been transmitted. */
  busyUntil: Micros;
}

/** An active disturbance, with the links that it applies to. */
export interface Condition {
  /** The fault's id. It names the condition's own random stream, so that no other random values depend on it. */
  readonly name: string;
  readonly disturbance: Disturbance;
  readonly effect: Effect;
  applies(from: Node, to: Node): boolean;
}

/** A condition on one link, with its random generator for that link. */
export interface LinkCondition {
  readonly condition: Condition;
  readonly draws: KeyedRandom;
  /** For a bandwidth fault, the time at which its queue is empty. The queue ends with the fault, and delays no later message. */
  busyUntil: Micros;
}

/** The behaviour of a link without faults. */
export interface LinkSettings {
  readonly latency: Sampler;
  /** The probability that a datagram is lost. */
  readonly loss: number;
  /** The probability that a datagram is delivered twice. */
  readonly duplicate: number;
  /** The probability that a datagram is delayed by up to `reorderWindow`. */
  readonly reorder: number;
  readonly reorderWindow: Micros;
  /** The bandwidth, or Infinity for no limit. */
  readonly bytesPerSecond: number;
  readonly transport: 'datagram' | 'stream';
  /** True for a stream link on which each call has its own connection. */
  readonly pooled: boolean;
  /** True if a connection is reset at once when the receiver's machine loses power. */
  readonly resetOnCrash: boolean;
  /** True if a send only needs to sample a latency. */
  readonly plain: boolean;
}

/** Returns true if a send on such a link only needs to sample a latency. */
export const isPlain = (law: Omit<LinkSettings, 'plain'>): boolean =>
  law.transport === 'datagram' &&
  law.loss === 0 &&
  law.duplicate === 0 &&
  law.reorder === 0 &&
  law.bytesPerSecond === Infinity;

/**
 * An empty list with the same hidden class as a list of objects. With `[]` or a frozen array, the first fault of each
 * kind would deoptimise the whole send path, and V8 iterates over a frozen array several times more slowly.
 */
const NOTHING = [{}].slice(1) as readonly unknown[] as readonly never[];
/** A shared empty list, which is never changed: `hold` and `stall` replace it with the link's own list. */
const EMPTY = NOTHING as unknown as Envelope[];

export class Link {
  // The fields that every send reads come first. Lists are allocated lazily, because there may be very many links.
  readonly to: Node;
  /** The network version for which the conditions were last computed, or −1. */
  version = -1;
  /** True if a send only needs to sample a latency. */
  plain = false;
  /** True if the link has no faults, loss, reordering or bandwidth limit. It can still be a stream. */
  clear = false;
  readonly law: LinkSettings;
  readonly from: Node;
  private seed: string;
  private deliveryRandom: KeyedRandom | undefined = undefined;
  drops: readonly Effect[] = NOTHING;
  holds: readonly Effect[] = NOTHING;
  stops: readonly Condition[] = NOTHING;
  bent: readonly LinkCondition[] = NOTHING;
  /** Under the link's own bandwidth limit, the time at which all queued bytes have been transmitted. */
  busyUntil: Micros = 0;
  /** The messages held by a clog. Those that were in flight come late, so the release sorts them into send order. */
  held: Envelope[] = EMPTY;
  /**
   * The state of a stream: the time of the last delivery, the messages queued behind a lost segment, and the
   * retransmission count.
   */
  lastDelivery: Micros = 0;
  backlog: Envelope[] = EMPTY;
  attempts = 0;
  /** The index of the segment that arrives at `lastDelivery`. */
  lastIndex = -1;
  /** The number of the latest scheduled retransmission. Earlier ones are ignored. */
  retransmissions = 0;
  stalledSince: Micros = 0;
  /** Lost requests and responses on pooled connections, each of which waits for its own retransmission. */
  retransmitting: Set<Envelope> | undefined = undefined;

  constructor(seed: string, from: Node, to: Node, law: LinkSettings) {
    this.seed = seed;
    this.from = from;
    this.to = to;
    this.law = law;
  }

  /** The random generator for the link's own loss, duplication and reordering. */
  get fate(): KeyedRandom {
    return (this.deliveryRandom ??= new KeyedRandom(this.seed, `net/${this.from.id}→${this.to.id}/fate`));
  }

  /** Adds a message to `held`. */
  hold(envelope: Envelope): void {
    if (this.held.length === 0) this.held = [envelope];
    else this.held.push(envelope);
  }

  /** Adds segments to `backlog`, keeping it in send order. */
  stall(segments: readonly Envelope[]): void {
    this.backlog = [...this.backlog, ...segments].sort((a, b) => a.index - b.index);
  }

  /**
   * Returns whether a segment in flight belongs behind the first of the backlog. It joins the backlog when it arrives, so
   * the retransmission must wait for it. Otherwise it would be delivered first.
   */
  hasLaterSegmentInFlight(): boolean {
    const { now } = this.from.world;
    return this.lastDelivery >= now && this.lastIndex > (this.backlog[0] as Envelope).index;
  }

  /** Removes and returns the held messages. */
  takeHeld(): Envelope[] {
    const { held } = this;
    this.held = EMPTY;
    return held;
  }

  /** Removes and returns the backlog. */
  takeBacklog(): readonly Envelope[] {
    const { backlog } = this;
    this.backlog = EMPTY;
    this.attempts = 0;
    return backlog;
  }

  /** Removes and returns the messages that pooled connections were going to retransmit. */
  takeRetransmitting(): readonly Envelope[] {
    const taken = [...(this.retransmitting ?? NOTHING)];
    this.retransmitting?.clear();
    return taken;
  }

  /** Recomputes the conditions that apply to this link. It is called when the network's version has changed. */
  refresh(version: number, conditions: readonly Condition[]): void {
    this.version = version;
    const before = this.bent;
    this.drops = this.holds = this.stops = this.bent = NOTHING;
    for (const condition of conditions) if (condition.applies(this.from, this.to)) this.apply(condition, before);
    const faults = this.drops.length + this.holds.length + this.stops.length + this.bent.length;
    this.clear = faults === 0 && isClear(this.law);
    this.plain = this.clear && this.law.plain;
  }

  /** Reseeds the link for all later messages. `seed` is for generators that have not been created yet. */
  redraw(salt: number, seed: string): void {
    this.seed = seed;
    this.deliveryRandom?.redraw(salt);
    for (const { draws } of this.bent) draws.redraw(salt);
  }

  /** Adds a condition. If it is among those that applied `before`, it keeps its random generator. */
  private apply(condition: Condition, before: readonly LinkCondition[]): void {
    const { kind } = condition.disturbance;
    if (kind === 'drop') this.drops = [...this.drops, condition.effect];
    else if (kind === 'hold') this.holds = [...this.holds, condition.effect];
    else if (kind === 'stop') this.stops = [...this.stops, condition];
    else this.bent = [...this.bent, before.find((b) => b.condition === condition) ?? this.bend(condition)];
  }

  private bend(condition: Condition): LinkCondition {
    const draws = new KeyedRandom(this.seed, `fault/${condition.name}/${this.from.id}→${this.to.id}`);
    return { condition, draws, busyUntil: 0 };
  }
}

/** Whether the settings neither lose, reorder nor throttle messages. */
export const isClear = ({ loss, reorder, bytesPerSecond }: LinkSettings): boolean =>
  loss === 0 && reorder === 0 && bytesPerSecond === Infinity;
