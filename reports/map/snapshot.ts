/** Computes the values and labels of the map at one point in time. The drawing and its table both use them. */
import { binAt, binLength } from '../base/time-bins.ts';
import { smoothedAt } from './smoothing.ts';
import { phaseRank } from '../../sim/base/phases.ts';
import type { Micros } from '../../sim/base/time.ts';
import { grouped, roundedPercent } from '../../explain/base/quantity.ts';
import type { MapLink } from './links.ts';
import type { MapData, MapFault, MapPart } from './map-data.ts';
import type { MapNode } from './map-nodes.ts';

/**
 * The colour of a node: `bad` if it is faulty or down, `warn` if it is degraded, `lead` if it is a leader, and
 * otherwise `calm`.
 */
export type Tone = 'bad' | 'warn' | 'lead' | 'calm';

export interface NodeSnapshot {
  readonly text: string;
  readonly tone: Tone;
  /** The utilisation of the busiest resource from 0 to 1, or undefined if it is not measured. */
  readonly busy?: number;
}

export interface LinkSnapshot {
  /** Calls and messages per second. */
  readonly rate: number;
  /** The fraction of finished calls or messages that failed or were lost. */
  readonly share: number;
  readonly said: string;
  /** The error rate, such as `12 % fail`. Empty below 1 %. */
  readonly trouble: string;
}

export const faultsAt = ({ faults }: MapData, at: Micros): readonly MapFault[] =>
  faults.filter((fault) => fault.at <= at && at < Math.max(fault.until, fault.at + 1));

/** Formats a rate: `0.4/s`, `1,250/s`. */
const perSecond = (rate: number): string => `${rate >= 9.95 ? grouped(Math.round(rate)) : Number(rate.toFixed(1))}/s`;

/** A rate per second below this is an artefact of smoothing and counts as idle. */
export const IDLE_RATE = 0.05;

export function linkAt(map: MapData, { sent, ended, bad, word, unit, bins }: MapLink, at: Micros): LinkSnapshot {
  const countOf = (counts: readonly number[]): number =>
    bins === undefined ? smoothedAt(map.bins, counts, at) : (counts[binAt(bins, at)] ?? 0);
  const rate = (countOf(sent) * 1e6) / (bins === undefined ? map.bins.width : binLength(bins, binAt(bins, at)));
  const over = countOf(ended);
  const share = rate < IDLE_RATE || over === 0 ? 0 : Math.min(1, countOf(bad) / over);
  const said = unit === undefined ? perSecond(rate) : perSecond(rate).replace('/', ` ${unit}/`);
  return { rate, share, said, trouble: share < 0.01 ? '' : `${roundedPercent(share)} ${word}` };
}

const branchesTo = ({ links }: MapData, { id }: MapNode): readonly MapLink[] =>
  links.flatMap((link) => link.branches?.flatMap((one) => (one.id === id ? { ...link, ...one } : [])) ?? []);

/** Returns the requests per second that one of several instances receives, or undefined if they are not counted. */
export function loadAt(map: MapData, node: MapNode, at: Micros): number | undefined {
  const rates = branchesTo(map, node).map((branch) => linkAt(map, branch, at).rate);
  return rates.length === 0 ? undefined : rates.reduce((a, b) => a + b);
}

export const loadText = (rate: number | undefined): string => (rate === undefined ? '' : perSecond(rate));

/** A queue shorter than this is not highlighted. */
const LONG = 2;

/** Returns false while a node of an autoscaled or surging component runs no instance. A node that is down counts as before. */
export function isRunning({ bins }: MapData, { running, phases }: MapNode, at: Micros): boolean {
  if (running === undefined) return true;
  const [since = 0, phase = ''] = phases?.findLast(([from]) => from <= at) ?? [];
  const bin = phaseRank(phase) === 'down' ? Math.floor(since / bins.width) - 1 : Math.floor(at / bins.width);
  return (running[Math.max(0, Math.min(bins.count - 1, bin))] ?? 0) >= 0.5;
}

export const instancesAt = (map: MapData, { count, nodes }: MapPart, at: Micros): number =>
  count - nodes.filter((node) => !isRunning(map, node, at)).length;

const phaseAt = ({ phases }: MapNode, at: Micros): string => phases?.findLast(([since]) => since <= at)?.[1] ?? '';

/** Returns the ids of the nodes that are not up. A node can be down after its fault has ended, or without any fault. */
export function downNodesAt(map: MapData, at: Micros): Readonly<Record<'down' | 'starting', readonly string[]>> {
  const nodes = map.parts
    .flatMap((part) => part.nodes)
    .filter((node) => phaseRank(phaseAt(node, at)) === 'down' && isRunning(map, node, at));
  const ids = (isStarting: boolean): readonly string[] =>
    nodes.filter((node) => (phaseAt(node, at) === 'restarting') === isStarting).map(({ id }) => id);
  return { down: ids(false), starting: ids(true) };
}

/** A resource is exhausted from this utilisation. */
const EXHAUSTED = 0.95;

/** Returns the name of the resource that a node has exhausted, if any. */
export function exhaustedAt({ bins }: MapData, node: MapNode, at: Micros): string | undefined {
  if (phaseRank(phaseAt(node, at)) === 'down') return undefined;
  return node.resources?.find(({ used }) => smoothedAt(bins, used, at) >= EXHAUSTED)?.name;
}

/** Returns the utilisation of the CPU, or that of another resource that is busier. */
function usageAt({ bins }: MapData, { busy, resources = [] }: MapNode, at: Micros): Omit<NodeSnapshot, 'tone'> {
  const levelOf = (used: readonly number[]): number => Math.min(1, smoothedAt(bins, used, at));
  const cpu = levelOf(busy ?? []);
  const [top] = resources.map(({ name, used }) => ({ name, level: levelOf(used) })).sort((a, b) => b.level - a.level);
  if (top !== undefined && top.level > cpu)
    return { text: `${top.name} ${roundedPercent(top.level)}`, busy: top.level };
  return busy === undefined ? { text: '' } : { text: `${roundedPercent(cpu)} busy`, busy: cpu };
}

/** Returns labels such as `threads full` and `12 queued`. */
function overloadAt(map: MapData, nodes: readonly MapNode[], at: Micros): readonly string[] {
  const exhausted = nodes.flatMap((node) => exhaustedAt(map, node, at) ?? []);
  const where = exhausted.length < nodes.length ? ` on ${exhausted.length}` : '';
  const waiting = Math.round(nodes.reduce((sum, node) => sum + smoothedAt(map.bins, node.queue ?? [], at), 0));
  return [
    ...(exhausted.length === 0 ? [] : [`${exhausted[0]} full${where}`]),
    ...(waiting >= LONG * Math.max(1, nodes.length) ? [`${grouped(waiting)} queued`] : []),
  ];
}

export function nodeAt(map: MapData, node: MapNode, at: Micros): NodeSnapshot {
  if (!isRunning(map, node, at)) return { text: '', tone: 'calm' };
  const phase = phaseAt(node, at);
  const rank = phaseRank(phase);
  const { text: usage, ...level } = usageAt(map, node, at);
  if (rank === 'down') return { text: phase, tone: 'bad' };
  const said = phase === '' ? [] : [phase];
  const words = faultsOn(map, node, at);
  const overload = overloadAt(map, [node], at);
  const full = exhaustedAt(map, node, at) === undefined ? [] : overload.slice(0, 1);
  if (words.length > 0) return { text: [...said, ...words, ...full].join(', '), tone: 'bad', ...level };
  if (node.ejected?.some(([from, until]) => from <= at && at < until) === true)
    return { text: [...said, 'ejected', ...full].join(', '), tone: 'warn', ...level };
  if (overload.length > 0) return { text: [...said, ...overload].join(', '), tone: 'warn', ...level };
  // The utilisation bar shows this too.
  if (phase === '') said.push(usage);
  return { text: said.join(', '), tone: rank === 'leading' ? 'lead' : rank === 'changing' ? 'warn' : 'calm', ...level };
}

/** Returns true if a fault affects all nodes. Such a fault is not marked on individual nodes. */
const isForAll = ({ nodes }: MapFault, { parts }: MapData): boolean =>
  nodes.length >= parts.reduce((sum, part) => sum + part.count, 0);

const faultsOn = (map: MapData, { id }: MapNode, at: Micros): readonly string[] => [
  ...new Set(
    faultsAt(map, at)
      .filter((fault) => !isForAll(fault, map) && fault.nodes.includes(id))
      .map(({ word }) => word),
  ),
];

/** Returns true if the map ever has anything to show for the node. Other nodes get no space. */
export const hasDetails = (map: MapData, node: MapNode): boolean =>
  (node.phases ?? node.busy ?? node.resources ?? node.queue ?? node.ejected) !== undefined ||
  branchesTo(map, node).length > 0 ||
  map.faults.some((fault) => !isForAll(fault, map) && fault.nodes.includes(node.id));

export interface ComponentSnapshot {
  /** The subtitle, such as `server, 5 instances`. For clients, it gives the rate of successful operations. */
  readonly text: string;
  readonly tone: Tone;
}

/** The rates of a client group or a worker, per second. */
export interface SuccessRates {
  readonly due: number;
  readonly done: number;
  readonly inFlight: number;
  /** The chart's throughput, if `done` is `due` less the error rate. They differ by the requests in flight. */
  readonly completed?: number;
}

/** Below this share of successes, a service is degraded. */
export const ENOUGH = 0.85;

/** Returns the rates that the dashboard shows at a time if it has this component, and otherwise smoothed ones. */
export function successAt(
  { bins }: MapData,
  { asked = [], good = [], open = [], charted }: MapPart,
  at: Micros,
): SuccessRates {
  const rateOf = (counts: readonly number[]): number => (smoothedAt(bins, counts, at) * 1e6) / bins.width;
  const inFlight = rateOf(open);
  const smoothed = { due: rateOf(asked) - inFlight, done: rateOf(good), inFlight };
  if (charted === undefined || (smoothed.due < IDLE_RATE && inFlight >= IDLE_RATE)) return smoothed;
  const bin = binAt(charted.bins, at);
  const due = charted.offered[bin] ?? 0;
  const done = charted.successful[bin] ?? 0;
  const share = 1 - (charted.errorRate[bin] ?? 0);
  // Throughput also trails the load when it rises, so a gap counts only if requests fail, now or when they end.
  const isShort = done < due * ENOUGH && (share < ENOUGH || smoothed.done < smoothed.due * ENOUGH);
  return isShort ? { due, done, inFlight } : { due, done: due * share, inFlight, completed: done };
}

/** A lag below this is not highlighted. */
const LAGGING = 10;

/** Returns the lag of a log's consumer, or 0 if it keeps up. */
export function lagAt({ lag }: MapPart, at: Micros): number {
  const behind = Math.round(lag?.values[binAt(lag.bins, at)] ?? 0);
  return behind < LAGGING ? 0 : behind;
}

/** Returns the share of the calls to a component that fail. */
function errorRateAt(map: MapData, part: MapPart, at: Micros): number {
  const incoming = map.links.filter(({ to }) => map.parts[to] === part).map((link) => linkAt(map, link, at));
  const failed = incoming.reduce((sum, { rate, share }) => sum + rate * share, 0);
  return failed === 0 ? 0 : failed / incoming.reduce((sum, { rate }) => sum + rate, 0);
}

/** A cache counts only the lookups that reach it, so its hit rate says little while calls fail or instances are faulty. */
function cacheAt(map: MapData, part: MapPart, at: Micros): ComponentSnapshot | undefined {
  if (part.hitRate === undefined) return undefined;
  const rate = part.hitRate.values[binAt(part.hitRate.bins, at)] ?? undefined;
  const faulty = part.nodes.filter((node) => nodeAt(map, node, at).tone === 'bad').length;
  const isDown = part.nodes.every((node) => phaseRank(phaseAt(node, at)) === 'down');
  if (isDown || (rate === undefined && faulty > 0)) return { text: 'no hits', tone: 'bad' };
  const errors = errorRateAt(map, part, at);
  if (errors >= FAILING) return { text: `${roundedPercent(errors)} fail`, tone: 'warn' };
  if (rate === undefined) return { text: 'no lookups', tone: 'calm' };
  const text = `${roundedPercent(rate)} hits`;
  return faulty > 0 ? { text: `${text}, ${faulty} faulty`, tone: 'warn' } : { text, tone: 'calm' };
}

export function partAt(map: MapData, part: MapPart, at: Micros): ComponentSnapshot {
  const { name, role, asked, good } = part;
  const cache = cacheAt(map, part, at);
  if (cache !== undefined) return cache;
  const lag = lagAt(part, at);
  if (lag > 0) return { text: `${grouped(lag)} messages behind`, tone: 'warn' };
  const count = instancesAt(map, part, at);
  const kind = name === role ? '' : role;
  const copies = count === 1 ? '' : `${grouped(count)} ${name === role ? 'nodes' : 'instances'}`;
  if (asked === undefined || good === undefined)
    return { text: [kind, copies].filter((text) => text !== '').join(', '), tone: 'calm' };
  const { due, done, inFlight, completed } = successAt(map, part, at);
  if (due < IDLE_RATE)
    return { text: inFlight < IDLE_RATE ? 'idle' : `${perSecond(inFlight)} in flight`, tone: 'calm' };
  const errors = done < due ? `${roundedPercent(1 - done / due)} fail` : 'no errors';
  const text =
    completed === undefined
      ? `${perSecond(Math.min(due, done)).slice(0, -2)} of ${perSecond(due)} succeed`
      : `${perSecond(due)}, ${errors}`;
  return { text, tone: done < due * 0.8 ? 'bad' : 'calm' };
}

/** The error rate from which a compact box reports errors. */
const FAILING = 0.05;
/** A compact box has no space for the leaders of more shards. */
const MAX_LEADERS = 3;
const SEVERITY: readonly Tone[] = ['bad', 'warn', 'lead', 'calm'];

/** Summarises a component in one line, for a compact box. Its leaders follow its problem, unless there are several. */
export function healthAt(map: MapData, part: MapPart, at: Micros): NodeSnapshot {
  if (part.members !== undefined) return groupHealthAt(map.ungrouped ?? map, part.members, at);
  const nodes = part.nodes.filter((node) => isRunning(map, node, at));
  const leaders = nodes.filter((node) => phaseRank(phaseAt(node, at)) === 'leading');
  const [first] = leaders;
  if (first === undefined || leaders.length > MAX_LEADERS || part.count === 1) return conditionAt(map, part, nodes, at);
  const condition = conditionAt(
    map,
    part,
    nodes.map((node) => (leaders.includes(node) ? { ...node, phases: [] } : node)),
    at,
  );
  const label = `${phaseAt(first, at)} ${leaders.map(({ id }) => id.replace(`${part.name}.`, '#')).join(', ')}`;
  if (condition.tone === 'calm') return { ...condition, text: label, tone: 'lead' };
  return { ...condition, text: leaders.length > 1 ? `${label}; ${condition.text}` : `${condition.text}; ${label}` };
}

/** Describes the faults of a component, or else its overload, its errors, its hit rate or its utilisation. */
function conditionAt(map: MapData, part: MapPart, nodes: readonly MapNode[], at: Micros): NodeSnapshot {
  const now = nodes.map((node) => nodeAt(map, node, at));
  const levels = now.flatMap(({ busy }) => busy ?? []);
  const level = levels.length === 0 ? {} : { busy: levels.reduce((a, b) => a + b, 0) / levels.length };
  const count = instancesAt(map, part, at);
  const some = (found: readonly NodeSnapshot[]): string =>
    `${found.length < nodes.length ? `${found.length} of ${count} ` : ''}${found[0]?.text}`;
  const affected = now.filter(({ tone }) => tone === 'bad');
  if (affected.length > 0) return { text: some(affected), tone: 'bad', ...level };
  if (part.asked !== undefined || lagAt(part, at) > 0) return partAt(map, part, at);
  const overload = overloadAt(map, nodes, at);
  if (overload.length > 0) return { text: overload.join(', '), tone: 'warn', ...level };
  const share = errorRateAt(map, part, at);
  if (share >= FAILING) return { text: `${roundedPercent(share)} fail`, tone: 'warn', ...level };
  const degraded = now.filter(({ tone, text }) => tone === 'warn' && !text.endsWith('queued'));
  if (degraded.length > 0) return { text: some(degraded), tone: 'warn', ...level };
  const state = level.busy === undefined ? part.role : `${roundedPercent(level.busy)} busy`;
  return { text: state, tone: 'calm', ...cacheAt(map, part, at), ...level };
}

/** Describes the member in the worst state, or lists the members if all are healthy. A cause comes before clients. */
function groupHealthAt(map: MapData, members: readonly MapPart[], at: Micros): NodeSnapshot {
  const [worst] = members
    .toSorted((a, b) => Number(a.asked !== undefined) - Number(b.asked !== undefined))
    .map((member) => ({ name: member.name, ...healthAt(map, member, at) }))
    .toSorted((a, b) => SEVERITY.indexOf(a.tone) - SEVERITY.indexOf(b.tone));
  if (worst === undefined || worst.tone === 'calm' || worst.tone === 'lead')
    return { text: members.map(({ name }) => name).join(', '), tone: 'calm' };
  return { text: `${worst.name}: ${worst.text}`, tone: worst.tone };
}
