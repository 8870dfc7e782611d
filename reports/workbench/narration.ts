/**
 * Explains the state of the system at one point in time: the active faults, their impact on users, and the cause of
 * that impact.
 */
import { binAt, ratesPerBin, totalsPerBin } from '../base/time-bins.ts';
import { smoothedAt } from '../map/smoothing.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/core/design.ts';
import {
  exhaustedAt,
  faultsAt,
  isRunning,
  linkAt,
  nodeAt,
  lagAt,
  successAt,
  ENOUGH,
  IDLE_RATE,
} from '../map/snapshot.ts';
import type { MapLink } from '../map/links.ts';
import type { MapData, MapFault, MapPart } from '../map/map-data.ts';
import type { MapNode } from '../map/map-nodes.ts';
import { length } from '../../explain/base/quantity.ts';
import type { Outcome } from './messages.ts';
import { amount, listed } from './format.ts';

export interface Narration {
  /** Describes the active faults, or the most recent ones. */
  readonly struck: string;
  /** Describes the impact on users. */
  readonly fare: string;
  readonly isBad: boolean;
  /** Successful requests are not good news in a run with a violated or an undecided check. */
  readonly tone: 'bad' | 'good' | 'neutral';
  /** Explains how the faults cause the impact. Empty if there is nothing to explain. */
  readonly why: string;
}

export function narrationAt(outcome: Outcome, design: Design, at: Micros): Narration {
  const { map, promises } = outcome;
  const clients = map.parts.filter((part) => part.asked !== undefined);
  const clientMetrics = clients.map((part) => ({ part, ...clientMetricsOf(outcome, part, at) }));
  const worst = clientMetrics.toSorted((a, b) => b.rank - a.rank)[0] ?? { text: 'There are no requests.', rank: 0 };
  const isBad = worst.rank > 0;
  const isCrowded = clients.some((part) => queueLengthOf(map, part, at) >= LONG_QUEUE);
  const isOver = !isCrowded && faultsAt(map, at).length === 0 && map.faults.some(({ until }) => until <= at);
  const isWorse = 'part' in worst && worst.rank > rankBeforeFaults(outcome, worst.part);
  const clientSummary =
    isWorse && isOver ? `Not recovered: ${worst.text.charAt(0).toLowerCase()}${worst.text.slice(1)}` : worst.text;
  return {
    struck: faultText(map, design, at),
    fare: isBad ? clientSummary : (totalText(outcome, at) ?? clientSummary),
    isBad,
    tone: isBad ? 'bad' : promises.every(({ status }) => status === 'held') ? 'good' : 'neutral',
    why: (isBad ? causes(outcome, at) : asides(map, at)).join(' '),
  };
}

/** Describes several healthy client groups together, as the charts do. */
function totalText(outcome: Outcome, at: Micros): string | undefined {
  const { clients = [], bins = outcome.map.bins } = outcome.dashboard ?? {};
  const requests = clients[0]?.requests;
  if (clients.length < 2 || requests === undefined) return undefined;
  return clientMetricsOf(
    outcome,
    { name: '', role: 'clients', count: 0, nodes: [], charted: { ...requests, bins } },
    at,
  ).text;
}

/** Workers also run operations, but no user waits for those. */
const isUser = ({ role }: MapPart): boolean => role === 'clients';

/** Converts counts in the map's bins to the rate in the interval that the charts show. */
function rateAt({ map, dashboard }: Outcome, counts: readonly number[] | undefined, at: Micros): number {
  const bins = dashboard?.bins ?? { ...map.bins, end: map.end };
  return (
    ratesPerBin(bins, totalsPerBin(bins, [{ bucketUs: map.bins.width, values: counts ?? [] }]))[binAt(bins, at)] ?? 0
  );
}

/** Returns display names for nodes. If all running instances of a component are included, its name replaces theirs. */
function namesOf(map: MapData, nodes: readonly string[], at: Micros): readonly string[] {
  const left = new Set(nodes);
  const whole = map.parts.filter(
    (part) =>
      part.count === part.nodes.length &&
      part.nodes.some(({ id }) => left.has(id)) &&
      part.nodes.every((node) => left.has(node.id) || !isRunning(map, node, at)),
  );
  for (const { id } of whole.flatMap((part) => part.nodes)) left.delete(id);
  return [...whole.map(({ name }) => name), ...left];
}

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

const describeFaults = (
  map: MapData,
  faults: readonly MapFault[],
  at: Micros,
  verb: (word: string) => string,
): string => {
  const words = [...new Set(faults.map(({ word }) => word))];
  const description = words.map((word) => {
    const nodes = faults.filter((fault) => fault.word === word).flatMap((fault) => fault.nodes);
    const names = namesOf(map, [...new Set(nodes)], at);
    const text = verb(word);
    return `${listed(names)} ${names.length > 1 ? text.replace(/^has /, 'have ').replace(/^is /, 'are ') : text}`;
  });
  return `${listed(description)}.`;
};

function faultText(map: MapData, design: Design, at: Micros): string {
  if (map.faults.length === 0)
    return design.faults.length === 0 ? 'No faults are injected.' : 'No fault had an effect.';
  const now = faultsAt(map, at);
  if (now.length > 0)
    return describeFaults(
      map,
      now,
      at,
      (word) => STATES[word] ?? (ADJECTIVE.test(word) ? `is ${word}` : `is affected by the ${word}`),
    );
  const last = Math.max(...map.faults.filter(({ until }) => until <= at).map(({ until }) => until));
  if (last === -Infinity) return 'No fault has started yet.';
  const past = map.faults.filter(({ until }) => until === last).flatMap(({ nodes }) => nodes);
  const ago = Math.round((at - last) / 1e6) * 1e6;
  return `The fault on ${listed(namesOf(map, [...new Set(past)], last))} ended ${ago === 0 ? 'just now' : `${length(ago)} ago`}.`;
}

// --- Impact on users ---

interface ClientMetrics {
  readonly text: string;
  /** The severity, where 0 is healthy and -1 is idle. */
  readonly rank: number;
}

/** The success rate below which the service is down. */
const NEXT_TO_NONE = 0.04;
/** The severity of a failing endpoint: worse than slow responses, and better than many errors overall. */
const PARTLY_FAILING = 1.5;
/** The service is slow if its p50 latency is this many times the usual value and exceeds NOTICED µs. */
const SLOWER = 4;
const NOTICED = 200_000;

/** Returns the severity of the error rate before the first fault. Errors that a design always has are no failure to recover. */
function rankBeforeFaults({ map: { bins, faults, parts }, measurements }: Outcome, part: MapPart): number {
  const { asked = [], good = [] } = part;
  const count = Math.floor((faults[0]?.at ?? 0) / bins.width);
  const total = (counts: readonly number[]): number => counts.slice(0, count).reduce((sum, n) => sum + n, 0);
  if (total(good) < total(asked) * ENOUGH) return total(good) < total(asked) * NEXT_TO_NONE ? 3 : 2;
  const before = measurements[parts.indexOf(part)]?.failing.slice(0, Math.max(0, count - 1)) ?? [];
  return before.some((classes) => classes.length > 0) ? PARTLY_FAILING : 0;
}

function clientMetricsOf({ map, measurements }: Outcome, part: MapPart, at: Micros): ClientMetrics {
  const { bins, parts } = map;
  const { failing = [] } = measurements[parts.indexOf(part)] ?? {};
  const asks = isUser(part);
  const { due, done, inFlight, completed } = successAt(map, part, at);
  const who =
    parts.includes(part) && parts.filter(({ asked }) => asked !== undefined).length > 1 ? ` from ${part.name}` : '';
  const noun = asks ? 'requests' : 'jobs';
  const what = `${amount(due)} ${noun} per second${who}`;
  // A request can start in one interval and complete in the next, so the sentence quotes both lines of the chart.
  const rest = (completed ?? done) < due * ENOUGH ? ' now, the rest later' : '';
  const rates = `${amount(due)} per second start and ${amount(completed ?? done)} complete${rest}`;

  if (due < IDLE_RATE && inFlight >= IDLE_RATE) return { text: 'The last requests are still in flight.', rank: 0 };
  if (due < IDLE_RATE) return { text: 'There are no requests.', rank: -1 };
  if (done < due * NEXT_TO_NONE) return { text: `${done === 0 ? 'None' : 'Almost none'} of ${what} succeed.`, rank: 3 };
  // The margin absorbs the rounding errors of smoothing.
  const percent = done < due * (1 - 1e-6) ? Math.min(99, 100 - Math.round(100 * (1 - done / due))) : 100;
  const succeed = `${percent < 100 ? `${percent} % of` : 'All'} ${noun}${who} succeed`;
  // The percentage is that of the error chart, and is not the ratio of the two rates.
  const share = `${percent} % of the finished ${noun}${who} have succeeded, and ${amount(due)} per second start`;
  if (done < due * ENOUGH)
    return {
      text: completed === undefined ? `Only ${amount(done)} of ${what} succeed.` : `Only ${share}.`,
      rank: 2,
    };
  const bin = binAt(bins, at);
  const classes = failing[bin] ?? [];
  if (classes.length > 0) {
    const names = classes.map((name) => `many ${name}${/(^| )(reads|writes|requests)$/.test(name) ? '' : ' requests'}`);
    const overall = percent < 100 ? `, although ${percent} % of all requests succeed` : '';
    return { text: `M${listed(names).slice(1)}${who} fail${overall}.`, rank: PARTLY_FAILING };
  }
  const p50 = part.charted?.latency?.p50 ?? [];
  const now = p50[binAt(part.charted?.bins ?? bins, at)] ?? 0;
  const known = p50.filter((value) => value !== null).toSorted((a, b) => a - b);
  const usual = known[Math.floor(known.length / 4)] ?? 0;
  if (asks && now > usual * SLOWER && now > NOTICED)
    return { text: `${succeed}, but slowly: p50 is ${length(now)}.`, rank: 1 };
  return { text: percent < 100 ? `${share}.` : `${succeed}: ${rates}.`, rank: 0 };
}

// --- Causes ---

/** The retry amplification that is reported as a retry storm. */
const STORM = 1.4;
/** The multiple of the usual request rate that counts as a traffic spike. */
const LONG_QUEUE = 2.5;
/** With fewer requests in a bin, the rate is too noisy to detect a spike. */
const FEW = 5;
/** The minimum error rate that is reported. */
const FAILING = 0.15;

function causes(outcome: Outcome, at: Micros): readonly string[] {
  const { map, measurements } = outcome;
  const name = (index: number): string => (map.parts[index] as MapPart).name;
  const description: string[] = [];
  const { link, passed } = worstWay(map, at);
  if (link !== undefined) {
    const percentOf = (one: MapLink): number => Math.round(linkAt(map, one, at).share * 100);
    const incoming = map.links
      .filter(({ to }) => to === link.to)
      .reduce((sum, one) => sum + linkAt(map, one, at).rate, 0);
    const limited = Math.min(1, rateAt(outcome, measurements[link.to]?.limited, at) / incoming);
    const before = passed.at(-2);
    const way =
      before === undefined
        ? ''
        : `, and ${percentOf(before)} % of those from ${name(before.from)} to ${name(before.to)}`;
    const [what, verb] = link.word === 'lost' ? ['messages', 'are lost'] : ['calls', 'fail'];
    if (limited >= FAILING) description.push(`${name(link.to)} rejects ${Math.round(limited * 100)} % of the calls.`);
    else
      description.push(
        `${percentOf(link)} % of the ${what} from ${name(link.from)} to ${name(link.to)} ${verb}${way}.`,
      );
    const state = stateOf(map, map.parts[link.to] as MapPart, at);
    if (state !== '') description.push(state);
  }
  for (const [index, part] of map.parts.entries()) {
    if (part.asked === undefined || !isUser(part)) continue;
    if (isWaiting(map, part, at))
      description.push(`Requests from ${name(index)} are waiting, and have not failed yet.`);
    const due = rateAt(outcome, part.asked, at);
    const sent = due + rateAt(outcome, measurements[index]?.retries, at);
    const queueLength = queueLengthOf(map, part, at);
    if (queueLength >= LONG_QUEUE)
      description.unshift(`Traffic from ${name(index)} is ${amount(Math.round(queueLength))} times the usual rate.`);
    if (due > IDLE_RATE && sent > due * STORM)
      description.push(`Retries amplify the load ${amount(sent / due)} times.`);
  }
  return description;
}

/** Charts and arrows count a failure when the request ends, so they show no errors until the first timeout. */
function isWaiting(map: MapData, part: MapPart, at: Micros): boolean {
  const { due, done } = successAt(map, part, at);
  return done < due * ENOUGH && part.charted !== undefined && !part.charted.errorRate[binAt(part.charted.bins, at)];
}

/** Returns the request rate as a multiple of the usual rate, or 1 if there are too few requests to tell. */
function queueLengthOf({ bins }: MapData, { asked = [] }: MapPart, at: Micros): number {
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
  const resource = part.nodes.map((node) => exhaustedAt(map, node, at)).find((name) => name !== undefined);
  return resource === undefined ? '' : `${part.name} has exhausted its ${resource}.`;
}

/** Describes notable events that do not affect users. */
function asides(map: MapData, at: Micros): readonly string[] {
  const nodes = map.parts.flatMap((part) => part.nodes).filter((node) => isRunning(map, node, at));
  const leadsAt = (node: MapNode, time: Micros): boolean => nodeAt(map, node, time).tone === 'lead';
  const leads = nodes.filter((node) => {
    const first = map.faults[0]?.at ?? Infinity;
    return at > first && leadsAt(node, at) && !leadsAt(node, first - 1);
  });
  const waiting = nodes
    .map((node) => ({ id: node.id, count: smoothedAt(map.bins, node.queue ?? [], at) }))
    .filter(({ count }) => count >= 20);
  const ejected = nodes.filter((node) => node.ejected?.some(([from, until]) => from <= at && at < until) === true);
  return [
    ...leads.map(({ id }) => `${id} has taken over.`),
    ...waiting.map(({ id, count }) => `${id} has a backlog of ${amount(count)}.`),
    ...map.parts.flatMap((part) => {
      const lag = lagAt(part, at);
      return lag === 0 ? [] : `${part.name} is ${amount(lag)} messages behind ${part.consumes}.`;
    }),
    ...(ejected.length === 0 ? [] : [`A load balancer has ejected ${listed(ejected.map(({ id }) => id))}.`]),
  ];
}
