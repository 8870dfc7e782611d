/** What goes on at one instant, for somebody who has never seen the system: what is broken, how its users fare, and why. */
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { faultsAt, linkAt, nodeAt, STILL } from '../map/snapshot.ts';
import { around } from '../map/bins.ts';
import type { MapLink } from '../map/links.ts';
import type { MapData, MapFault, MapPart } from '../map/map-data.ts';
import { length } from '../base/quantity.ts';
import type { Latency, Outcome } from './messages.ts';
import { isUser, nameOf, namesOf, partOf } from './component-names.ts';
import { amount, clock, listed } from './format.ts';

export interface Story {
  /** What is struck, or has been. */
  readonly struck: string;
  /** How users fare. */
  readonly fare: string;
  readonly isBad: boolean;
  /** What leads from the one to the other; '' when there is nothing to explain. */
  readonly why: string;
}

export function storyAt({ map, latency, promises }: Outcome, design: Design, at: Micros): Story {
  const askers = map.parts.filter((part) => part.asked !== undefined);
  const fares = askers.map((part) => fareOf(map, part, { isUser: isUser(design, part), latency, at }));
  const worst = fares.toSorted((a, b) => b.rank - a.rank)[0] ?? { text: 'Nobody asks for anything.', rank: 0 };
  const isBad = worst.rank > 0;
  const broken = promises.filter(({ from, check }) => from !== undefined && from <= at && wordOf(check) !== undefined);
  const [first] = broken;
  const why = [...broken.map(({ measured }) => `${measured}.`), ...(isBad ? causes(map, design, at) : asides(map, at))];
  const isCrowded = askers.some((part) => crowdOf(map, part, at) >= CROWD);
  const isOver = !isCrowded && faultsAt(map, at).length === 0 && map.faults.some(({ until }) => until <= at);
  const fare = isBad && isOver ? `Still ${worst.text.charAt(0).toLowerCase()}${worst.text.slice(1)}` : worst.text;
  return {
    struck: struckText(map, at),
    // That all is answered is no comfort to whom it harms.
    fare: first === undefined || isBad ? fare : `${wordOf(first.check)} since ${clock(first.from as Micros, map.end)}.`,
    isBad: isBad || broken.length > 0,
    why: why.join(' '),
  };
}

/** What a broken promise means to those that it was given to; latency and recovery are seen in how users fare. */
const HARM: Readonly<Record<string, string>> = {
  writes: 'Writes that were acknowledged have been lost',
  reads: 'Readers have seen old values',
  messages: 'Messages that were acknowledged have been lost',
  payments: 'Some have been charged more than once',
  effects: 'Something was done twice, or never',
  locks: 'Two have worked under one lock',
};

/** Where several parts keep a promise, theirs are called `writes (orders)`. */
const wordOf = (check: string): string | undefined => HARM[check.replace(/ \(.*\)$/, '')];

// --- what is struck ---

const STATES: Readonly<Record<string, string>> = {
  crashed: 'has crashed',
  restarted: 'has restarted',
  destroyed: 'is lost for good',
  wiped: 'has lost its disk',
};
const sayOf = (map: MapData, faults: readonly MapFault[], verb: (word: string) => string): string => {
  const words = [...new Set(faults.map(({ word }) => word))];
  const said = words.map((word) => {
    const nodes = faults.filter((fault) => fault.word === word).flatMap((fault) => fault.nodes);
    const names = namesOf(map, [...new Set(nodes)]);
    const text = verb(word);
    return `${listed(names)} ${names.length > 1 ? text.replace(/^has /, 'have ').replace(/^is /, 'are ') : text}`;
  });
  return `${listed(said)}.`;
};

function struckText(map: MapData, at: Micros): string {
  const now = faultsAt(map, at);
  if (now.length > 0) return sayOf(map, now, (word) => STATES[word] ?? `is ${word}`);
  const last = Math.max(...map.faults.filter(({ until }) => until <= at).map(({ until }) => until));
  if (last === -Infinity) return map.faults.length === 0 ? 'No fault strikes anything.' : 'Nothing has failed yet.';
  const past = map.faults.filter(({ until }) => until === last).flatMap(({ nodes }) => nodes);
  const ago = Math.round((at - last) / 1e6) * 1e6;
  return `The fault on ${listed(namesOf(map, [...new Set(past)]))} ended ${ago === 0 ? 'just now' : `${length(ago)} ago`}.`;
}

// --- how users fare ---

interface Fare {
  readonly text: string;
  /** 0: all is well. */
  readonly rank: number;
}

/** Shares of requests that are answered: fewer are an outage, fewer are too few. */
const NEXT_TO_NONE = 0.04;
const ENOUGH = 0.85;
/** So much slower than usual is slow, and from here on anybody notices. */
const SLOWER = 4;
const NOTICED = 200_000;

interface Asked {
  readonly isUser: boolean;
  readonly latency: Latency;
  readonly at: Micros;
}

function fareOf({ bins, parts }: MapData, part: MapPart, { isUser: asks, latency, at }: Asked): Fare {
  const perSecond = (counts: readonly number[] = []): number => (around(bins, counts, at) * 1e6) / bins.width;
  const [due, done] = [perSecond(part.asked), perSecond(part.good)];
  const who = parts.filter(({ asked }) => asked !== undefined).length > 1 ? ` of ${part.name}` : '';
  const what = `${amount(due)} ${asks ? 'requests' : 'jobs'} a second${who}`;
  const end = asks ? 'answered' : 'done';
  if (due < STILL) return { text: `Nobody asks for anything.`, rank: 0 };
  if (done < due * NEXT_TO_NONE) return { text: `None of ${what} is ${end}.`, rank: 3 };
  if (done < due * ENOUGH) return { text: `Only ${amount(done)} of ${what} are ${end}.`, rank: 2 };
  const now = latency.half[Math.floor(at / bins.width)] ?? 0;
  const known = latency.half.filter((value) => value !== null).toSorted((a, b) => a - b);
  const usual = known[Math.floor(known.length / 4)] ?? 0;
  if (asks && now > usual * SLOWER && now > NOTICED)
    return { text: `All ${what} are answered, but slowly: half of them after ${length(now)} or more.`, rank: 1 };
  return { text: `All ${what} are ${end}.`, rank: 0 };
}

// --- why ---

/** So many times as many requests as users have. */
const STORM = 1.4;
/** So many times as many as usual are a crowd. */
const CROWD = 2.5;
/** Fewer in a bin are as many as chance has it. */
const FEW = 5;
/** Such a share of failures is worth a word. */
const FAILING = 0.15;

function causes(map: MapData, design: Design, at: Micros): readonly string[] {
  const name = (index: number): string => nameOf(design, map.parts[index] as MapPart);
  const said: string[] = [];
  const { link, passed } = worstWay(map, at);
  if (link !== undefined) {
    const { share } = linkAt(map, link, at);
    const percent = Math.round(share * 100);
    const way = passed.length > 1 ? `, and so does what needs ${name(link.from)}` : '';
    const target = map.parts[link.to] as MapPart;
    if (partOf(design, target)?.is === 'limiter') said.push(`${name(link.to)} turns ${percent} % of the calls away.`);
    else said.push(`${percent} % of the calls from ${name(link.from)} to ${name(link.to)} fail${way}.`);
    const state = stateOf(map, map.parts[link.to] as MapPart, at);
    if (state !== '') said.push(state);
  }
  for (const [index, part] of map.parts.entries()) {
    if (part.asked === undefined || !isUser(design, part)) continue;
    const due = (around(map.bins, part.asked, at) * 1e6) / map.bins.width;
    const sent = map.links
      .filter(({ from }) => from === index)
      .reduce((sum, one) => sum + linkAt(map, one, at).rate, 0);
    const crowd = crowdOf(map, part, at);
    if (crowd >= CROWD) said.unshift(`${name(index)} ask ${amount(Math.round(crowd))} times as much as usual.`);
    if (due > STILL && sent > due * STORM)
      said.push(`Requests that fail are tried again: ${amount(due)} a second have become ${amount(sent)}.`);
  }
  return said;
}

/** How many times as many requests as in quiet times; 1 where there are too few to tell. */
function crowdOf({ bins }: MapData, { asked = [] }: MapPart, at: Micros): number {
  const counts = asked.filter((count) => count > 0).toSorted((a, b) => a - b);
  const usual = counts[Math.floor(counts.length / 4)] ?? 0;
  return usual < FEW ? 1 : around(bins, asked, at) / usual;
}

/** From the users along the arrows on which most fails, to the last of them. */
function worstWay(map: MapData, at: Micros): { readonly link?: MapLink; readonly passed: readonly MapLink[] } {
  const passed: MapLink[] = [];
  let ends = new Set(map.parts.flatMap((part, i) => (part.asked === undefined ? [] : [i])));
  for (;;) {
    const next = map.links
      .filter((link) => ends.has(link.from) && link.from !== link.to && !passed.includes(link))
      .map((link) => ({ link, ...linkAt(map, link, at) }))
      .filter(({ share, rate }) => share >= FAILING && rate >= STILL)
      .toSorted((a, b) => b.share * b.rate - a.share * a.rate)[0];
    if (next === undefined) break;
    passed.push(next.link);
    ends = new Set([next.link.to]);
  }
  const link = passed.at(-1);
  return link === undefined ? { passed } : { link, passed };
}

/** What the part itself is busy with, when it is not struck: that is said already. */
function stateOf(map: MapData, part: MapPart, at: Micros): string {
  const busy = part.nodes.filter((node) => around(map.bins, node.busy ?? [], at) > 0.95);
  const waiting = part.nodes.reduce((sum, node) => sum + around(map.bins, node.queue ?? [], at), 0);
  if (busy.length > 0 && waiting >= 2)
    return `${listed(
      namesOf(
        map,
        busy.map(({ id }) => id),
      ),
    )} can do no more: ${amount(waiting)} requests wait there.`;
  return '';
}

/** What is worth knowing while users notice nothing. */
function asides(map: MapData, at: Micros): readonly string[] {
  const nodes = map.parts.flatMap((part) => part.nodes);
  const leads = nodes.filter((node) => {
    const turn = node.phases?.findLast(([since]) => since <= at);
    return turn !== undefined && turn[0] > (map.faults[0]?.at ?? Infinity) && nodeAt(map, node, at).tone === 'lead';
  });
  const waiting = nodes
    .map((node) => ({ id: node.id, count: around(map.bins, node.queue ?? [], at) }))
    .filter(({ count }) => count >= 20);
  const ejected = nodes.filter((node) => node.ejected?.some(([from, until]) => from <= at && at < until) === true);
  return [
    ...leads.map(({ id }) => `${id} has taken over.`),
    ...waiting.map(({ id, count }) => `${amount(count)} wait in ${id}.`),
    ...(ejected.length === 0 ? [] : [`The load balancer sends nothing to ${listed(ejected.map(({ id }) => id))}.`]),
  ];
}
