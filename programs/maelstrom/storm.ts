/**
 * Counts the messages of a run, and detects message storms.
 *
 * Maelstrom runs in real time, so a loop of messages only makes a test slow. In virtual time it makes the run endless. A
 * storm does not prove a bug, because Maelstrom passes some solutions that have one, so it leaves the run undecided.
 */
import { durationText, ms, type Micros } from '../../sim/index.ts';
import type { Packet } from './packet.ts';

/** A chain of immediate responses that is longer than this is a loop, such as busy polling. */
const LOOP_DEPTH = 1_000;
/** Each further message of a loop takes this long, which makes a few loops cheap enough to run to the end. */
const LOOP_DELAY: Micros = ms(5);
const MAX_LOOPING = 40_000;
/** The most messages that may wait in one node's input. A node reads 50,000 per second. */
const MAX_BACKLOG = 5_000;
const MAX_AT_ONE_INSTANT = 50_000;
const BASE_BUDGET = 300_000;

const ADVICE = 'To run it regardless, set a large maxMessages (--max-messages).';

const CAUSES = {
  loop:
    'Each one is an immediate response to another, without an end. Likely causes: a node forwards a value that it has ' +
    'already seen, replies to a reply, or retries without a pause.',
  backlog:
    'They multiply faster than the nodes can read them. Likely causes: a node forwards a value that it has already ' +
    'seen, or answers each message with several.',
  instant:
    'The node sends in a loop that never waits, so no time passes and it reads no reply. Add a sleep to the loop, or ' +
    'wait for the reply.',
  volume: 'Likely causes: retries that are never acknowledged, or a very short gossip or retry interval.',
} as const;

type Cause = keyof typeof CAUSES;

const grouped = (count: number): string => String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
const largest = (counts: Iterable<readonly [string, number]>, count: number): (readonly [string, number])[] =>
  [...counts].sort((a, b) => b[1] - a[1]).slice(0, count);

export class MessageCounts {
  /** The number of messages to and from clients. */
  clients = 0;
  /** The number of messages among nodes and services, including the lost ones. */
  servers = 0;
  private looping = 0;
  private instant: Micros = -1;
  private atInstant = 0;
  /** The number of server messages by type, and then by link. */
  private readonly types = new Map<string, Map<string, number>>();
  private readonly maxMessages: number | undefined;
  /** Flooding takes n² messages for each operation. This allows for acknowledgements and a retry. */
  private readonly perRequest: number;

  constructor(nodeCount: number, maxMessages: number | undefined) {
    this.maxMessages = maxMessages;
    this.perRequest = Math.max(200, 4 * nodeCount * nodeCount);
  }

  /** Whether loops have been slowed down, so that the nodes had less time than in Maelstrom. */
  get hasSlowed(): boolean {
    return this.looping > 0 && this.maxMessages === undefined;
  }

  /** Returns the time by which a message is slowed down. */
  delayOf({ depth }: Packet): Micros {
    return depth > LOOP_DEPTH && this.maxMessages === undefined ? LOOP_DELAY : 0;
  }

  /**
   * Counts a message. `backlog` is the length of its sender's input, and `requests` the number of client requests so far.
   * Returns a diagnosis if the run must stop.
   */
  count(
    packet: Packet,
    isOfClient: boolean,
    load: { now: Micros; backlog: number; requests: number },
  ): string | undefined {
    const { src, dest } = packet.message;
    if (isOfClient) this.clients++;
    else this.servers++;
    if (packet.depth > LOOP_DEPTH) this.looping++;
    this.atInstant = load.now === this.instant ? this.atInstant + 1 : 1;
    this.instant = load.now;
    const { name } = packet;
    let links = this.types.get(name);
    if (links === undefined) this.types.set(name, (links = new Map()));
    const link = `${src} → ${dest}`;
    links.set(link, (links.get(link) ?? 0) + 1);
    const cause = this.causeOf(load.backlog, load.requests);
    if (cause === undefined) return undefined;
    const advice = cause === 'instant' ? '' : ` ${ADVICE}`;
    const total = grouped(this.clients + this.servers);
    return `a message storm stopped the run at ${durationText(load.now)}, after ${total} messages for ${grouped(load.requests)} client requests: ${this.busiest}. ${CAUSES[cause]}${advice}`;
  }

  /** Explains why a violation in a run with slowed loops may be a false alarm. */
  get slowdown(): string {
    return `Orrery slowed down an endless chain of immediate responses (${this.busiest}), which may be the cause. ${ADVICE}`;
  }

  private causeOf(backlog: number, requests: number): Cause | undefined {
    const { maxMessages, servers, looping } = this;
    if (this.atInstant > Math.max(MAX_AT_ONE_INSTANT, maxMessages ?? 0)) return 'instant';
    if (maxMessages !== undefined) return servers <= maxMessages ? undefined : looping > 0 ? 'loop' : 'volume';
    if (looping > MAX_LOOPING) return 'loop';
    if (backlog > MAX_BACKLOG + this.perRequest + 10 * requests) return 'backlog';
    if (servers + this.clients <= BASE_BUDGET + this.perRequest * requests) return undefined;
    return looping > 0 ? 'loop' : 'volume';
  }

  /** Describes the two most frequent types of message, with their busiest links. */
  private get busiest(): string {
    const totals = [...this.types].map(([type, links]) => [type, [...links.values()].reduce((a, b) => a + b)] as const);
    const top = largest(totals, 2);
    return top
      .filter(([, count]) => 10 * count >= (top[0]?.[1] ?? 0))
      .map(([type, count]) => {
        const links = this.types.get(type) as Map<string, number>;
        const named = largest(links, 2).map(([link, n]) => `${link} ${grouped(n)}`);
        return `${grouped(count)} “${type}” (${named.join(', ')}${links.size > 2 ? ', …' : ''})`;
      })
      .join(' and ');
  }
}
