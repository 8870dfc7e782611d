/**
 * Counts the messages of a run, and detects message storms.
 *
 * Maelstrom runs in real time, so a loop of messages only makes a test slow. In virtual time it makes the run endless. A
 * storm does not prove a bug, because Maelstrom passes some solutions that have one, so it leaves the run undecided.
 */
import { grouped } from '../../sim/base/text.ts';
import { durationText, instantText, ms, type Micros } from '../../sim/index.ts';
import type { Packet } from './packet.ts';

/** Each message of a loop takes this long, so that a few loops, such as busy polling, are cheap enough to run to the end. */
const LOOP_DELAY: Micros = ms(10);
const MAX_LOOPING = 30_000;
/** The most messages that one node may send in `BURST`, besides one for each request so far to each of its peers. */
const MAX_BURST = 15_000;
const BURST: Micros = ms(50);
const BASE_BUDGET = 300_000;

const ADVICE = 'To run it regardless, set a large maxMessages (--max-messages)';

const CAUSES = {
  loop:
    'The same messages keep causing each other. Likely causes: a node forwards a value that it has already seen, ' +
    'replies to a reply, or polls without a pause',
  burst: 'Likely cause: a loop that sends again without sleeping or waiting for a reply',
  volume: 'Likely causes: retries that are never acknowledged, or a very short gossip or retry interval',
} as const;

type Cause = keyof typeof CAUSES;

const largest = (counts: Iterable<readonly [string, number]>, count: number): (readonly [string, number])[] =>
  [...counts].sort((a, b) => b[1] - a[1]).slice(0, count);

export class MessageCounts {
  /** The number of messages to and from clients. */
  clients = 0;
  /** The number of messages among nodes and services, including the lost ones. */
  servers = 0;
  /** The number of messages from clients. */
  requests = 0;
  private looping = 0;
  private readonly bursts = new Map<string, { from: Micros; count: number }>();
  /** The number of messages by type, and then by link. */
  private readonly types = new Map<string, Map<string, number>>();
  private readonly nodeCount: number;
  private readonly maxMessages: number | undefined;

  constructor(nodeCount: number, maxMessages: number | undefined) {
    this.nodeCount = nodeCount;
    this.maxMessages = maxMessages;
  }

  /** Whether loops have been slowed down, so that the nodes had less time than in Maelstrom. */
  get hasSlowed(): boolean {
    return this.looping > 0 && this.maxMessages === undefined;
  }

  /** Explains why a result of a run with slowed loops may be wrong. */
  get slowdown(): string {
    return `That may be because Orrery slowed down a loop of messages: ${this.busiest}. ${ADVICE}`;
  }

  /** Says that loops have been slowed down, in a run that reached its end. */
  get slowdownNotice(): string {
    const what = `Orrery slowed an endless exchange of messages by ${durationText(LOOP_DELAY)} a hop`;
    return `${what}, so a real run would send far more: ${this.busiest}. ${CAUSES.loop}`;
  }

  /** Returns the time by which a message is slowed down. */
  delayOf({ cascade }: Packet): Micros {
    return cascade.isLoop && this.maxMessages === undefined ? LOOP_DELAY : 0;
  }

  /** Counts a message that a node or service sends. Returns a diagnosis if the run must stop. */
  count({ message, name, cascade }: Packet, to: 'client' | 'node' | 'service', now: Micros): string | undefined {
    const { src, dest } = message;
    if (to === 'client') {
      this.clients++;
      cascade.answeredClient();
    } else {
      this.servers++;
      this.looping += cascade.add(message, to === 'service');
    }
    let links = this.types.get(name);
    if (links === undefined) this.types.set(name, (links = new Map()));
    const link = `${src} → ${to === 'client' ? 'clients' : dest}`;
    links.set(link, (links.get(link) ?? 0) + 1);
    let burst = this.bursts.get(src);
    if (burst === undefined || now > burst.from + BURST) this.bursts.set(src, (burst = { from: now, count: 0 }));
    const cause = this.causeOf(++burst.count);
    if (cause === undefined) return undefined;
    const totals = `${grouped(this.clients + this.servers)} messages for ${grouped(this.requests)} requests`;
    return `a message storm stopped the run at ${instantText(now)}, after ${totals}: ${this.busiest}. ${CAUSES[cause]}. ${ADVICE}`;
  }

  countRequest(): void {
    this.clients++;
    this.requests++;
  }

  private causeOf(burst: number): Cause | undefined {
    const { maxMessages, looping, nodeCount, requests } = this;
    const isBurst = burst > MAX_BURST + nodeCount * requests;
    // Flooding takes n² messages for each request. This allows for acknowledgements and a retry.
    const budget = maxMessages ?? BASE_BUDGET + Math.max(200, 4 * nodeCount * nodeCount) * requests;
    const isEarly = maxMessages === undefined && (isBurst || looping > MAX_LOOPING);
    const surplusReplies = Math.max(0, this.clients - 2 * requests);
    if (!isEarly && this.servers + surplusReplies <= budget) return undefined;
    return isBurst ? 'burst' : looping > 0 ? 'loop' : 'volume';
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
