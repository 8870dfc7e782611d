/**
 * Explains the state of the system at one point in time: the active faults, their impact on users, and the cause of
 * that impact.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { faultsAt, isRunning, linkAt, nodeAt, IDLE_RATE } from '../map/snapshot.ts';
import { smoothedAt } from '../map/bins.ts';
import type { MapLink } from '../map/links.ts';
import type { MapData, MapFault, MapPart } from '../map/map-data.ts';
import { length } from '../base/quantity.ts';
import type { Latency, Outcome } from './messages.ts';
import { isUser, namesOf, componentOf } from './component-names.ts';
import { amount, clock, listed } from './format.ts';

export interface Narration {
  /** Describes the active faults, or the most recent ones. */
  readonly struck: string;
  /** Describes the impact on users. */
  readonly fare: string;
  readonly isBad: boolean;
  /** Explains how the faults cause the impact. Empty if there is nothing to explain. */
  readonly why: string;
}

export function narrationAt({ map, latency, promises }: Outcome, design: Design, at: Micros): Narration {
  const askers = map.parts.filter((part) => part.asked !== undefined);
  const fares = askers.map((part) => fareOf(map, part, { isUser: isUser(design, part), latency, at }));
  const worst = fares.toSorted((a, b) => b.rank - a.rank)[0] ?? { text: 'There are no requests.', rank: 0 };
  const isBad = worst.rank > 0;
  const broken = promises.filter(({ from, check }) => from !== undefined && from <= at && wordOf(check) !== undefined);
  const [first] = broken;
  const why = [...broken.map(({ measured }) => `${measured}.`), ...(isBad ? causes(map, design, at) : asides(map, at))];
  const isCrowded = askers.some((part) => crowdOf(map, part, at) >= CROWD);
  const isOver = !isCrowded && faultsAt(map, at).length === 0 && map.faults.some(({ until }) => until <= at);
  const fare =
    isBad && isOver ? `Not recovered: ${worst.text.charAt(0).toLowerCase()}${worst.text.slice(1)}` : worst.text;
  return {
    struck: struckText(map, at),
    // A violated check takes priority over the news that all requests succeed.
    fare: first === undefined || isBad ? fare : `${wordOf(first.check)} since ${clock(first.from as Micros, map.end)}.`,
    isBad: isBad || broken.length > 0,
    why: why.join(' '),
  };
}

/** Describes what each violated check means for users. Latency and recovery are covered by the impact sentence. */
const HARM: Readonly<Record<string, string>> = {
  writes: 'Acknowledged writes have been lost',
  reads: 'Clients have read stale values',
  messages: 'Acknowledged messages have been lost',
  payments: 'Customers have been charged more than once',
  effects: 'Exactly-once processing has been violated',
  locks: 'Mutual exclusion has been violated',
  'queue delay': 'Messages have waited too long',
  'replication lag': 'Replicas have lagged too far behind',
};

/** Looks up a check's description. A check on one of several components has a suffix, as in `writes (orders)`. */
const wordOf = (check: string): string | undefined => HARM[check.replace(/ \(.*\)$/, '')];

// --- Faults ---

const STATES: Readonly<Record<string, string>> = {
  crashed: 'has crashed',
  restarted: 'has restarted',
  destroyed: 'is permanently lost',
  wiped: 'has lost its disk',
  'network delay': 'has a network delay',
  'packet loss': 'is losing packets',
};
/** Matches the labels that describe a node, unlike nouns such as `zone outage`. */
const ADJECTIVE = /^slow$|ed( one way)?$|ing$/;

const sayOf = (map: MapData, faults: readonly MapFault[], at: Micros, verb: (word: string) => string): string => {
  const words = [...new Set(faults.map(({ word }) => word))];
  const said = words.map((word) => {
    const nodes = faults.filter((fault) => fault.word === word).flatMap((fault) => fault.nodes);
    const names = namesOf(map, [...new Set(nodes)], at);
    const text = verb(word);
    return `${listed(names)} ${names.length > 1 ? text.replace(/^has /, 'have ').replace(/^is /, 'are ') : text}`;
  });
  return `${listed(said)}.`;
};

function struckText(map: MapData, at: Micros): string {
  const now = faultsAt(map, at);
  if (now.length > 0)
    return sayOf(
      map,
      now,
      at,
      (word) => STATES[word] ?? (ADJECTIVE.test(word) ? `is ${word}` : `is affected by the ${word}`),
    );
  const last = Math.max(...map.faults.filter(({ until }) => until <= at).map(({ until }) => until));
  if (last === -Infinity) return map.faults.length === 0 ? 'No faults are injected.' : 'No fault has started yet.';
  const past = map.faults.filter(({ until }) => until === last).flatMap(({ nodes }) => nodes);
  const ago = Math.round((at - last) / 1e6) * 1e6;
  return `The fault on ${listed(namesOf(map, [...new Set(past)], last))} ended ${ago === 0 ? 'just now' : `${length(ago)} ago`}.`;
}

// --- Impact on users ---

interface Fare {
  readonly text: string;
  /** The severity, where 0 is healthy. */
  readonly rank: number;
}

/** Success rates below which the service is down, and below which it is degraded. */
const NEXT_TO_NONE = 0.04;
const ENOUGH = 0.85;
/** The service is slow if its p50 latency is this many times the usual value and exceeds NOTICED µs. */
const SLOWER = 4;
const NOTICED = 200_000;

interface Asked {
  readonly isUser: boolean;
  readonly latency: Latency;
  readonly at: Micros;
}

function fareOf({ bins, parts }: MapData, part: MapPart, { isUser: asks, latency, at }: Asked): Fare {
  const perSecond = (counts: readonly number[] = []): number => (smoothedAt(bins, counts, at) * 1e6) / bins.width;
  const inFlight = perSecond(part.open);
  const [due, done] = [perSecond(part.asked) - inFlight, perSecond(part.good)];
  const who = parts.filter(({ asked }) => asked !== undefined).length > 1 ? ` from ${part.name}` : '';
  const what = `${amount(due)} ${asks ? 'requests' : 'jobs'} per second${who}`;

  if (due < IDLE_RATE && inFlight >= IDLE_RATE) return { text: 'The last requests are still in flight.', rank: 0 };
  if (due < IDLE_RATE) return { text: 'There are no requests.', rank: 0 };
  if (done < due * NEXT_TO_NONE) return { text: `None of ${what} succeed.`, rank: 3 };
  if (done < due * ENOUGH) return { text: `Only ${amount(done)} of ${what} succeed.`, rank: 2 };
  const now = latency.p50[Math.floor(at / bins.width)] ?? 0;
  const known = latency.p50.filter((value) => value !== null).toSorted((a, b) => a - b);
  const usual = known[Math.floor(known.length / 4)] ?? 0;
  if (asks && now > usual * SLOWER && now > NOTICED)
    return { text: `All ${what} succeed, but slowly: p50 is ${length(now)}.`, rank: 1 };
  return { text: `All ${what} succeed.`, rank: 0 };
}

// --- Causes ---

/** The retry amplification that is reported as a retry storm. */
const STORM = 1.4;
/** The multiple of the usual request rate that counts as a traffic spike. */
const CROWD = 2.5;
/** With fewer requests in a bin, the rate is too noisy to detect a spike. */
const FEW = 5;
/** The minimum error rate that is reported. */
const FAILING = 0.15;

function causes(map: MapData, design: Design, at: Micros): readonly string[] {
  const name = (index: number): string => (map.parts[index] as MapPart).name;
  const said: string[] = [];
  const { link, passed } = worstWay(map, at);
  if (link !== undefined) {
    const { share } = linkAt(map, link, at);
    const percent = Math.round(share * 100);
    const way = passed.length > 1 ? `, which also fails the callers of ${name(link.from)}` : '';
    const target = map.parts[link.to] as MapPart;
    if (componentOf(design, target)?.is === 'limiter') said.push(`${name(link.to)} rejects ${percent} % of the calls.`);
    else said.push(`${percent} % of the calls from ${name(link.from)} to ${name(link.to)} fail${way}.`);
    const state = stateOf(map, map.parts[link.to] as MapPart, at);
    if (state !== '') said.push(state);
  }
  for (const [index, part] of map.parts.entries()) {
    if (part.asked === undefined || !isUser(design, part)) continue;
    const due = (smoothedAt(map.bins, part.asked, at) * 1e6) / map.bins.width;
    const sent = map.links
      .filter(({ from }) => from === index)
      .reduce((sum, one) => sum + linkAt(map, one, at).rate, 0);
    const crowd = crowdOf(map, part, at);
    if (crowd >= CROWD)
      said.unshift(`Traffic from ${name(index)} is ${amount(Math.round(crowd))} times the usual rate.`);
    if (due > IDLE_RATE && sent > due * STORM)
      said.push(`Retries amplify ${amount(due)} requests per second to ${amount(sent)}.`);
  }
  return said;
}

/** Returns the request rate as a multiple of the usual rate, or 1 if there are too few requests to tell. */
function crowdOf({ bins }: MapData, { asked = [] }: MapPart, at: Micros): number {
  const counts = asked.filter((count) => count > 0).toSorted((a, b) => a - b);
  const usual = counts[Math.floor(counts.length / 4)] ?? 0;
  return usual < FEW ? 1 : smoothedAt(bins, asked, at) / usual;
}

/** Follows the links with the most failures from the clients to the last failing link. */
function worstWay(map: MapData, at: Micros): { readonly link?: MapLink; readonly passed: readonly MapLink[] } {
  const passed: MapLink[] = [];
  let ends = new Set(map.parts.flatMap((part, i) => (part.asked === undefined ? [] : [i])));
  for (;;) {
    const next = map.links
      .filter((link) => ends.has(link.from) && link.from !== link.to && !passed.includes(link))
      .map((link) => ({ link, ...linkAt(map, link, at) }))
      .filter(({ share, rate }) => share >= FAILING && rate >= IDLE_RATE)
      .toSorted((a, b) => b.share * b.rate - a.share * a.rate)[0];
    if (next === undefined) break;
    passed.push(next.link);
    ends = new Set([next.link.to]);
  }
  const link = passed.at(-1);
  return link === undefined ? { passed } : { link, passed };
}

/** Describes a saturated component. Faults are not mentioned, because they are reported separately. */
function stateOf(map: MapData, part: MapPart, at: Micros): string {
  const busy = part.nodes.filter((node) => smoothedAt(map.bins, node.busy ?? [], at) > 0.95);
  const waiting = part.nodes.reduce((sum, node) => sum + smoothedAt(map.bins, node.queue ?? [], at), 0);
  const names = namesOf(
    map,
    busy.map(({ id }) => id),
    at,
  );
  if (busy.length > 0 && waiting >= 2)
    return `${listed(names)} ${names.length > 1 ? 'are' : 'is'} saturated, with ${amount(waiting)} requests queued.`;
  return '';
}

/** Describes notable events that do not affect users. */
function asides(map: MapData, at: Micros): readonly string[] {
  const nodes = map.parts.flatMap((part) => part.nodes).filter((node) => isRunning(map, node, at));
  const leads = nodes.filter((node) => {
    const turn = node.phases?.findLast(([since]) => since <= at);
    return turn !== undefined && turn[0] > (map.faults[0]?.at ?? Infinity) && nodeAt(map, node, at).tone === 'lead';
  });
  const waiting = nodes
    .map((node) => ({ id: node.id, count: smoothedAt(map.bins, node.queue ?? [], at) }))
    .filter(({ count }) => count >= 20);
  const ejected = nodes.filter((node) => node.ejected?.some(([from, until]) => from <= at && at < until) === true);
  return [
    ...leads.map(({ id }) => `${id} has taken over.`),
    ...waiting.map(({ id, count }) => `${id} has a backlog of ${amount(count)}.`),
    ...(ejected.length === 0 ? [] : [`The load balancer has ejected ${listed(ejected.map(({ id }) => id))}.`]),
  ];
}
