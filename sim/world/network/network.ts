/**
 * The network: directed links, and the conditions that faults impose on them.
 *
 * Most messages use a link without faults, whose behaviour follows from the zones and regions of its ends. Such a link
 * needs no object: its message count is in a table (link-table.ts), and its random keys derive from those of its ends
 * (pair-keys.ts). Link objects are created on demand.
 *
 * A *datagram* may be lost, duplicated or reordered. A *stream* is like TCP, and delivers in order without gaps or
 * duplicates. A lost segment is retransmitted after 200 ms, 400 ms and so on, and everything behind it waits
 * (head-of-line blocking). After 15 s without progress the connection is reset: queued messages are lost, and their
 * calls fail with `reset`. Alternatively, each call can have its own connection (pooled-connections.ts).
 * Simplifications: there is no handshake or window, and acknowledgements are free.
 *
 * These invariants hold between events, and conservation.ts asserts the first four at the end of a run:
 * 1. Every message that was sent or duplicated is delivered, dropped or in flight.
 * 2. A link holds messages only while a clog is active, because only the end of a clog releases them.
 * 3. Only a stream retransmits. A lost datagram is dropped at once.
 * 4. `mayIntercept` is true exactly while a partition or clog is active, or a stream has a backlog. Arrivals skip all
 *    three otherwise. Empty a backlog with `Network.takeBacklog`, not the link's own method, to keep this true.
 * 5. The random values of a message depend on the seed, its link and its index, and on no other link's traffic.
 *    The fast path of `send` therefore gives a message the same latency as its link's object would.
 */
import { NEVER, type Micros } from '../../base/time.ts';
import { KeyedRandom } from '../../random/keyed-random.ts';
import { PairKeys } from '../../random/pair-keys.ts';
import { mix } from '../../random/mix.ts';
import { giveUpExpired, giveUpStream, hasOwnLimit, RESET_AFTER } from '../connections/broken-connection.ts';
import { DeadConnections } from '../connections/dead-connections.ts';
import { credit } from '../effect.ts';
import { EventKind } from '../event-kind.ts';
import { Segment } from '../event-loop.ts';
import { restoreSendOrder } from './held-segments.ts';
import { isClear, Link, type Condition, type LinkSettings, type Splitter, type Wire } from './link.ts';
import { affects, copiesOf, isLost, messageKey } from './link-fate.ts';
import { LinkTable } from './link-table.ts';
import type { CallOp } from '../calls/call.ts';
import type { Node } from '../nodes/node.ts';
import { isPooled, retransmissionDelay, retransmitAlone } from '../connections/pooled-connections.ts';
import { StreamBackoffs } from '../connections/stream-backoffs.ts';
import { holdIfStalled } from './unsent-messages.ts';
import type { VariedTiming } from '../varied-timing.ts';
import type { World } from '../world.ts';

/** A message in flight. */
export interface Envelope {
  readonly kind: number;
  readonly message: number;
  readonly payload: unknown;
  readonly sizeBytes: number;
  /** The message's sequence number on its link. */
  readonly index: number;
  /** The trace row of the send. */
  readonly cause: number;
  /** True if the message had already reached its destination when a clog held it. */
  readonly arrived?: boolean;
}

/** The latency of a message to its own sender. It is not 0, so that no loop can stay within one instant. */
const LOOPBACK: Micros = 1;
/** The random values of retransmission k of message i use the index i + k · 2^32. */
const ATTEMPT_STRIDE = 0x1_0000_0000;
const CACHED_LINKS = 128;

/** Queues a message on shared bandwidth, and returns the time until it has been transmitted. */
function queueFor(wire: Wire, now: Micros, sizeBytes: number): Micros {
  wire.busyUntil = Math.max(now, wire.busyUntil) + Math.ceil((sizeBytes * 1_000_000) / wire.bytesPerSecond);
  return wire.busyUntil - now;
}

export class Network {
  private readonly world: World;
  private readonly lawBetween: (from: Node, to: Node) => LinkSettings;
  conditions: Condition[] = [];
  readonly splitters: Splitter[] = [];
  /** @internal Set before the start of a run whose seed varies the timing of programs. */
  variedTiming: VariedTiming | undefined = undefined;
  private version = 0;
  private readonly keys: PairKeys;
  readonly table: LinkTable;
  /** Salts that `redraw` mixes into all keys. */
  private salt0 = 0;
  private salt1 = 0;
  /** The generator for latencies, which is re-keyed for each message. */
  private readonly draws: KeyedRandom;
  /** For each node, the number of its combination of region and zone. */
  private places = new Int32Array(64);
  /**
   * A cache of link settings, indexed by the places of both ends. Entries are filled on demand, unless single links
   * have their own settings.
   */
  private laws: (LinkSettings | undefined)[][] = [];
  /**
   * The fast path: the settings of all links, if they are uniform, plain and free of faults. It is undefined otherwise,
   * or until first use.
   */
  private usual: LinkSettings | undefined = undefined;
  /** A direct-mapped cache of pooled links without faults. It is cleared when settings or conditions change. */
  private readonly pooledLinks = new Array<Link | undefined>(CACHED_LINKS).fill(undefined);
  /** The number of active conditions that can stop a message on arrival. */
  private cutting = 0;
  /** The number of streams with segments to retransmit. */
  private stalled = 0;
  /** @internal */
  readonly backoffs: StreamBackoffs = new StreamBackoffs(this);
  /** @internal */
  readonly dead: DeadConnections = new DeadConnections();
  /** The links that have an object. */
  readonly links: Link[] = [];
  /** Called for each message that a fault loses, duplicates or reorders, with the fault's id. */
  onAffected: ((id: string, message: readonly [string, string, number]) => void) | undefined = undefined;
  /** @internal Called while steps are watched, before any fault affects message `index` of a link. */
  onSend: ((from: number, to: number, kind: number, message: number, index: number) => void) | undefined = undefined;
  /** @internal Called after a condition has been imposed or lifted. */
  onConditionsChanged: (() => void) | undefined = undefined;
  sent = 0;
  delivered = 0;
  dropped = 0;
  duplicated = 0;

  constructor(world: World, lawBetween: (from: Node, to: Node) => LinkSettings) {
    this.world = world;
    this.lawBetween = lawBetween;
    this.keys = new PairKeys(world.seed, 'net');
    this.table = new LinkTable(this.keys);
    this.draws = new KeyedRandom(world.seed, 'net');
  }

  /** Registers a new node. */
  add(node: Node): void {
    this.keys.set(node.index, node.id);
    if (node.index >= this.places.length) {
      const places = new Int32Array(Math.max(node.index + 1, this.places.length * 2));
      places.set(this.places);
      this.places = places;
    }
    this.places[node.index] = this.world.topology.placeOf(node.region, node.zone);
    this.reconsider();
  }

  /** Clears the cached link settings. Existing link objects keep theirs. */
  lawsChanged(): void {
    if (this.links.length > 0) this.version++;
    this.laws = [];
    this.usual = undefined;
    this.pooledLinks.fill(undefined);
  }

  private conditionsChanged(): void {
    this.reconsider();
    this.version++;
    this.pooledLinks.fill(undefined);
    this.onConditionsChanged?.();
  }

  private reconsider(): void {
    const law = this.world.topology.placeCount === 1 ? this.laws[0]?.[0] : undefined;
    this.usual = this.conditions.length === 0 && law?.plain === true ? law : undefined;
  }

  /** Reseeds the network for all later messages. `seed` is for generators that have not been created yet. */
  redraw(salt: number, seed: string): void {
    this.salt0 = mix(this.salt0 ^ mix(salt + 1));
    this.salt1 = mix(this.salt1 ^ mix(~salt));
    for (const link of this.links) link.redraw(salt, seed);
    this.variedTiming?.redraw(seed);
  }

  /** The number of links that have carried a message. */
  get linksUsed(): number {
    return this.table.size;
  }

  /** The number of sent or duplicated messages that are neither delivered nor dropped. */
  get inFlight(): number {
    return this.sent + this.duplicated - this.delivered - this.dropped;
  }

  link(from: Node, to: Node): Link {
    let link = from.links.get(to.index);
    if (link === undefined) {
      link = new Link(this.world.seed, from, to, this.lawBetween(from, to));
      from.links.set(to.index, link);
      this.links.push(link);
    }
    return link;
  }

  /** Returns the link of the connections between two nodes. Unless their usual link is a stream, it is a second one. */
  stream(from: Node, to: Node): Link {
    const usual = this.link(from, to);
    if (usual.law.transport === 'stream') return usual;
    return from.links.getOrInsertComputed(~to.index, () => {
      const link = new Link(this.world.seed, from, to, { ...usual.law, transport: 'stream', plain: false });
      this.links.push(link);
      return link;
    });
  }

  /** Returns the link on which a message with this payload travels. */
  linkOf(from: Node, to: Node, payload: unknown): Link {
    return payload instanceof Segment ? this.stream(from, to) : this.link(from, to);
  }

  /** Returns a link's settings from the places of its ends, or undefined if it may have its own. */
  private lawByPlace(from: number, to: number): LinkSettings | undefined {
    const here = this.places[from] as number;
    const there = this.places[to] as number;
    return this.laws[here]?.[there] ?? this.findLaw(from, to, here, there);
  }

  private findLaw(from: number, to: number, here: number, there: number): LinkSettings | undefined {
    const { nodes, topology } = this.world;
    if (topology.hasPairs) return undefined;
    const law = this.lawBetween(nodes[from] as Node, nodes[to] as Node);
    (this.laws[here] ??= [])[there] = law;
    this.reconsider();
    return law;
  }

  /** Returns the latency generator for message `index` on a link whose first key is `key`. */
  private drawsOf(from: number, to: number, key: number, index: number): KeyedRandom {
    return this.draws.under(key ^ this.salt0, this.keys.second(from, to) ^ this.salt1, index);
  }

  /** Sends a message between two nodes, given by index. `kind` is its event kind. A segment needs its `stream`. */
  send(
    from: number,
    to: number,
    kind: number,
    message: number,
    payload: unknown,
    sizeBytes: number,
    stream?: Link,
  ): void {
    const { world } = this;
    const { queue, nodes } = world;

    // Number the message within its link.
    this.sent++;
    const row = this.table.row(from, to);
    const index = this.table.count(row);

    // Report it. Its trace row is the cause of its arrival.
    const before = queue.currentCause;
    if (world.trace !== undefined)
      queue.currentCause = world.trace.sent(nodes[from] as Node, nodes[to] as Node, kind, message, payload);
    if (world.steps !== undefined) {
      world.steps.sent(from, to, kind, message, payload);
      this.onSend?.(from, to, kind, message, index);
    }

    // Schedule its arrival, or hand it to a link that may hold, lose or duplicate it.
    const law = from === to || stream !== undefined ? undefined : this.directLaw(from, to, kind, index);
    if (law !== undefined || from === to) {
      let latency = LOOPBACK;
      if (law !== undefined) latency = law.latency.sample(this.drawsOf(from, to, this.table.key(row), index));
      // A heavy-tailed latency can exceed the maximum time.
      const at = Math.min(NEVER - 1, queue.now + latency);
      queue.add(at, kind, to, message, from, index, payload);
    } else {
      if (stream !== undefined) this.refresh(stream);
      const link = stream ?? this.link(nodes[from] as Node, nodes[to] as Node);
      this.sendOver(link, { kind, message, payload, sizeBytes, index, cause: queue.currentCause });
    }
    queue.currentCause = before;
  }

  /** Returns a link's settings if sending a message of this kind only needs a latency sample, and otherwise undefined. */
  private directLaw(from: number, to: number, kind: number, index: number): LinkSettings | undefined {
    if (this.usual !== undefined) return this.usual;
    // Until the first change, only the first message of a link needs its object. Many links would overflow the cache.
    if (this.version === 0 && index > 0 && this.links.length > CACHED_LINKS) {
      const { nodes } = this.world;
      const law = this.lawByPlace(from, to);
      if (law && isClear(law) && isPooled({ law, from: nodes[from] as Node, to: nodes[to] as Node }, kind)) return law;
    }
    const entry = (from * 17 + to) & (CACHED_LINKS - 1);
    const link = this.pooledLinks[entry];
    const isCached = link !== undefined && link.from.index === from && link.to.index === to;
    return isCached && isPooled(link, kind) ? link.law : this.findDirectLaw(from, to, kind, entry);
  }

  private findDirectLaw(from: number, to: number, kind: number, entry: number): LinkSettings | undefined {
    const law = this.conditions.length === 0 ? this.lawByPlace(from, to) : undefined;
    if (law !== undefined && law.plain) return law;
    const { nodes } = this.world;
    const link = this.link(nodes[from] as Node, nodes[to] as Node);
    this.refresh(link);
    if (link.plain) return link.law;
    if (!link.clear || link.held.length > 0 || !isPooled(link, kind)) return undefined;
    this.pooledLinks[entry] = link;
    return link.law;
  }

  /** Updates a link with the active conditions. */
  refresh(link: Link): void {
    if (link.version !== this.version) link.refresh(this.version, this.conditions);
  }

  private sendOver(link: Link, envelope: Envelope): void {
    if (link.stops.length === 0 || !holdIfStalled(this.world, link, envelope)) this.putOnLink(link, envelope);
  }

  /** Hands a message to the network, once its sender has released it. */
  putOnLink(link: Link, envelope: Envelope): void {
    this.refresh(link);
    if (link.plain) this.transmit(link, envelope, envelope.index);
    else this.route(link, envelope);
  }

  private route(link: Link, envelope: Envelope): void {
    if (link.holds.length > 0 || link.held.length > 0) {
      this.hold(link, envelope);
    } else if (isPooled(link, envelope.kind)) {
      if (!this.sendSegment(link, envelope, 0)) retransmitAlone(this.world, link, envelope);
    } else if (link.law.transport === 'stream') {
      if (link.backlog.length > 0) link.backlog.push(envelope);
      else if (!this.sendSegment(link, envelope, link.attempts)) this.stall(link, [envelope]);
    } else if (link.drops.length > 0) {
      credit(link.drops);
      this.drop(link, envelope, 'partition');
    } else if (isLost(link, envelope.index)) {
      this.drop(link, envelope, 'loss');
    } else {
      this.transmit(link, envelope, envelope.index);
      const copies = copiesOf(link, envelope.index);
      for (let copy = 1; copy <= copies; copy++) {
        this.noteCopy(envelope);
        this.world.trace?.duplicated(link.from, link.to, envelope);
        this.transmit(link, envelope, -(envelope.index * 4 + copy));
      }
    }
  }

  /** Counts a duplicate, and marks a duplicated request so that its rejection is not treated as definite. */
  noteCopy({ kind, payload }: Pick<Envelope, 'kind' | 'payload'>): void {
    this.duplicated++;
    if (kind === EventKind.request) (payload as CallOp).doubled = true;
  }

  private hold(link: Link, envelope: Envelope): void {
    credit(link.holds);
    link.hold(envelope);
    this.world.trace?.held(link.from, link.to, envelope);
  }

  /** Returns the delay of message `index`: transmission time under bandwidth limits, latency, and delay from faults. */
  private delay(link: Link, { sizeBytes, cause }: Envelope, index: number): Micros {
    const { law } = link;
    const now = this.world.now;
    const from = link.from.index;
    const to = link.to.index;

    // Sample the latency of the link itself.
    let latency = law.latency.sample(this.drawsOf(from, to, this.keys.first(from, to), index));
    if (law.reorder > 0) {
      // The first two values decide whether the message is lost or duplicated.
      const fate = link.fate.at(index);
      fate.next();
      fate.next();
      if (fate.next() < law.reorder) latency += Math.floor(fate.next() * law.reorderWindow);
    }

    // Apply the faults, and find the narrowest bandwidth with its queue.
    let bytesPerSecond = law.bytesPerSecond;
    let queue: { busyUntil: Micros } = link;
    for (const bent of link.bent) {
      const { condition, draws } = bent;
      const { disturbance } = condition;
      if (disturbance.kind === 'delay') {
        if (disturbance.messages?.has(messageKey(link.from.id, link.to.id, index)) === false) continue;
        if (disturbance.messages && this.world.keepsTrace) (condition.effect.lateSends ??= []).push(cause);
        const extra = disturbance.extra?.sample(draws.at(disturbance.perLink === true ? 0 : index)) ?? 0;
        const delayed = Math.round(latency * (disturbance.factor ?? 1)) + extra;
        if (delayed !== latency) condition.effect.count++;
        latency = delayed;
      } else if (disturbance.kind === 'reorder') {
        if (affects(link, bent, disturbance, index)) latency += 1 + Math.floor(draws.next() * disturbance.window);
      } else if (disturbance.kind === 'bandwidth' && disturbance.bytesPerSecond < bytesPerSecond) {
        bytesPerSecond = disturbance.bytesPerSecond;
        queue = bent;
        condition.effect.count++;
      } else if (disturbance.kind === 'shared-bandwidth') {
        latency += queueFor(disturbance.wire, now, sizeBytes);
        condition.effect.count++;
      }
    }

    // Transmit the message after those that wait for that bandwidth.
    if (bytesPerSecond !== Infinity) {
      const start = Math.max(now, link.busyUntil, queue.busyUntil);
      queue.busyUntil = start + Math.ceil((sizeBytes * 1_000_000) / bytesPerSecond);
      latency += queue.busyUntil - now;
    }
    return latency;
  }

  private transmit(link: Link, envelope: Envelope, drawIndex: number): void {
    // A heavy-tailed latency or a long transmit queue can exceed the maximum time.
    let at = Math.min(NEVER - 1, this.world.now + this.delay(link, envelope, drawIndex));
    if (link.law.transport === 'stream' && !isPooled(link, envelope.kind)) {
      at = Math.max(at, link.lastDelivery);
      link.lastDelivery = at;
      link.lastIndex = envelope.index;
      if (link.bent.length > 0) this.backoffs.sent(link, at);
    }
    const { queue } = this.world;
    const before = queue.currentCause;
    queue.currentCause = envelope.cause;
    queue.add(at, envelope.kind, link.to.index, envelope.message, link.from.index, envelope.index, envelope.payload);
    queue.currentCause = before;
  }

  /** Sends a stream segment. Returns false if it is lost and must be retransmitted. */
  sendSegment(link: Link, envelope: Envelope, attempts: number): boolean {
    if (link.drops.length > 0) {
      credit(link.drops);
      return false;
    }
    // Each retransmission has its own random values, keyed by index and attempt.
    if (isLost(link, envelope.index + attempts * ATTEMPT_STRIDE)) return false;
    this.transmit(link, envelope, envelope.index);
    return true;
  }

  private stall(link: Link, segments: Envelope[]): void {
    if (link.backlog.length === 0) {
      this.stalled++;
      link.stalledSince = this.world.now;
      link.attempts = 0;
      this.scheduleRetransmission(link);
    }
    link.stall(segments);
  }

  private scheduleRetransmission(link: Link): void {
    const wait = retransmissionDelay(link.attempts++);
    // After a reset, another stall may start before this is due, which makes this retransmission obsolete.
    const number = ++link.retransmissions;
    this.backoffs.wait(link, link, this.world.now + wait);
    this.world.after(wait, { fire: () => number === link.retransmissions && this.retransmit(link) });
  }

  private retransmit(link: Link): void {
    if (link.backlog.length === 0) return;
    this.refresh(link);

    // Reset a connection that has made no progress for too long.
    const isStuck = this.world.now - link.stalledSince >= RESET_AFTER;
    if (this.dead.usesWeb && link.backlog.some(hasOwnLimit)) giveUpExpired(this.world, link, isStuck);
    else if (isStuck) {
      this.backoffs.resume(link);
      giveUpStream(this.world, link);
      // No handler is running, so run the callers' deferred work here.
      this.world.drain();
      return;
    }

    // Wait while a clog is active, or while a later segment could arrive before these.
    if (link.holds.length > 0 || link.hasLaterSegmentInFlight()) {
      credit(link.holds);
      this.scheduleRetransmission(link);
      return;
    }

    // Send the backlog in order, until a segment is lost again.
    while (link.backlog.length > 0) {
      if (!this.sendSegment(link, link.backlog[0] as Envelope, link.attempts)) {
        this.scheduleRetransmission(link);
        return;
      }
      this.backoffs.resume(link);
      link.backlog.shift();
      link.attempts = 0;
      link.stalledSince = this.world.now;
    }
    this.stalled--;
  }

  /** Removes and returns a stream's backlog, which will not be retransmitted. */
  takeBacklog(link: Link): readonly Envelope[] {
    if (link.backlog.length === 0) return link.backlog;
    this.stalled--;
    this.backoffs.cancel(link);
    return link.takeBacklog();
  }

  /** Records that a message on this link is lost. */
  drop(link: Link, envelope: Envelope, why: string): void {
    this.dropped++;
    this.world.traffic?.lost(link.from.index, link.to.index, envelope.kind, envelope.payload);
    this.world.trace?.dropped(link.from, link.to, envelope, why);
    if (envelope.payload instanceof Segment) envelope.payload.lost();
  }

  /**
   * Checks an arriving message while a partition, clog or stall is active. Returns true if it was dropped, queued for
   * retransmission or held, and so must not be delivered now.
   */
  intercept(
    from: Node,
    to: Node,
    kind: number,
    message: number,
    index: number,
    payload: unknown,
    cause: number,
  ): boolean {
    if (from === to) return false;
    const link = this.linkOf(from, to, payload);
    this.refresh(link);
    const pooled = isPooled(link, kind);
    const overtaking = !pooled && link.backlog.length > 0 && (link.backlog[0] as Envelope).index < index;
    if (link.drops.length === 0 && link.holds.length === 0 && !overtaking) return false;
    const envelope: Envelope = { kind, message, payload, sizeBytes: 0, index, cause };
    if (link.holds.length > 0) {
      this.hold(link, { ...envelope, arrived: true });
    } else if (link.law.transport === 'stream') {
      // This includes messages that would overtake a segment awaiting retransmission.
      credit(link.drops);
      if (pooled) retransmitAlone(this.world, link, envelope);
      else this.stall(link, [envelope]);
    } else {
      credit(link.drops);
      this.drop(link, envelope, 'partition');
    }
    return true;
  }

  /** Returns whether a partition or a clog stops the messages from one node to another. That counts as its effect. */
  isBlocked(from: Node, to: Node): boolean {
    if (!this.mayIntercept || from === to) return false;
    const link = this.link(from, to);
    this.refresh(link);
    const effects = [...link.drops, ...link.holds];
    credit(effects);
    return effects.length > 0;
  }

  get mayIntercept(): boolean {
    return this.cutting > 0 || this.stalled > 0;
  }

  /** Activates a condition. */
  impose(condition: Condition): void {
    this.conditions = [...this.conditions, condition];
    this.conditionsChanged();
    if (condition.disturbance.kind === 'drop' || condition.disturbance.kind === 'hold') this.cutting++;
  }

  /** Ends a condition. Messages held by a clog are released in order. */
  lift(condition: Condition): void {
    if (!this.conditions.includes(condition)) return;
    this.conditions = this.conditions.filter((c) => c !== condition);
    this.conditionsChanged();
    if (condition.disturbance.kind === 'drop' || condition.disturbance.kind === 'hold') this.cutting--;
    if (condition.disturbance.kind !== 'hold') return;
    for (const link of this.linksWhere(({ held }) => held.length > 0)) this.release(link);
  }

  /** Returns links in the order of their nodes. The order of their creation depends on what observes the run. */
  linksWhere(matches: (link: Link) => boolean): Link[] {
    return this.links.filter(matches).sort((a, b) => a.from.index - b.from.index || a.to.index - b.to.index);
  }

  /** Delivers a held message that had already arrived. It gets no further latency, loss or duplication. */
  private arriveNow(link: Link, { kind, message, index, payload, cause }: Envelope): void {
    const { queue } = this.world;
    const before = queue.currentCause;
    queue.currentCause = cause;
    queue.push(queue.now, kind, link.to.index, message, link.from.index, index, payload);
    queue.currentCause = before;
    // The segment is in flight again, so a retransmission at this instant must wait for it.
    link.lastDelivery = Math.max(link.lastDelivery, queue.now);
  }

  private release(link: Link): void {
    link.refresh(this.version, this.conditions);
    if (link.holds.length > 0) return;
    // Restore send order: messages in flight when the clog started were held later than those sent into it.
    const released = link.takeHeld().sort((a, b) => a.index - b.index);
    for (const envelope of released) {
      if (envelope.arrived === true) this.arriveNow(link, envelope);
      else this.route(link, envelope);
    }
    if (released.some(({ arrived }) => arrived)) restoreSendOrder(link.to, [link.from.index]);
  }
}
