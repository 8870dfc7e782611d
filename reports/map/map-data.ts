/**
 * What a map of the simulated system shows: its parts, what flows between them, and what strikes them, over time.
 *
 * Plain data, made from a result whose traffic was counted. Copies of one part are one box: nodes of the same role whose names differ in
 * their numbers only.
 */
import type { Micros } from '../../sim/base/time.ts';
import { awaitedFrom } from '../../sim/metrics/latency-start.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { bandNodes } from '../analysis/lanes.ts';
import { hostOf } from '../analysis/steps.ts';
import { around, type Bins, countsIn } from './bins.ts';
import { linksOf, type MapLink } from './links.ts';
import { type MapNode, nodesOf } from './map-nodes.ts';
import { partsOf, type PartNodes } from './component-names.ts';

export interface MapPart {
  readonly name: string;
  readonly role: string;
  /** How many nodes it has. */
  readonly count: number;
  /** Those that are shown one by one: 48 at most, what faults strike first. */
  readonly nodes: readonly MapNode[];
  /** Of clients: operations that were due, and that succeeded, by bin. */
  readonly asked?: readonly number[];
  readonly good?: readonly number[];
}

export interface MapFault {
  readonly id: string;
  readonly text: string;
  /** What a node is that it strikes: `cut off`. */
  readonly word: string;
  readonly nodes: readonly string[];
  readonly at: Micros;
  readonly until: Micros;
}

export interface MapData {
  readonly end: Micros;
  readonly bins: Bins;
  readonly parts: readonly MapPart[];
  readonly links: readonly MapLink[];
  readonly faults: readonly MapFault[];
  /** The instant that tells most: when most went wrong. */
  readonly opening: Micros;
}

/** About as many as can be told apart on a slider. */
const MOST_BINS = 128;

/** There is nothing to draw when traffic was not counted, or there is one node. */
export const hasMap = (result: RunResult): result is RunResult & Required<Pick<RunResult, 'traffic'>> =>
  result.traffic !== undefined && result.nodes.length >= 2;

/** Undefined when there is nothing to draw: traffic was not counted, or there is one node. */
export function mapOf(result: RunResult): MapData | undefined {
  if (!hasMap(result)) return undefined;
  const { traffic, nodes, engine } = result;
  const end = Math.max(1, engine.reached);
  const width = traffic.every * Math.max(1, Math.ceil(end / traffic.every / MOST_BINS));
  const bins = { width, count: Math.ceil(end / width) };
  const grouped = partsOf(nodes);
  const asked = askedBy(grouped, result);
  const map = {
    end,
    bins,
    parts: grouped.map((part, i) => partOf(part, asked[i], result, bins)),
    links: linksOf(traffic, bins, grouped),
    faults: faultsOf(result),
  };
  return { ...map, opening: openingOf(map) };
}

interface Asked {
  /** When operations were due, and when those that succeeded did. */
  readonly due: Micros[];
  readonly good: Micros[];
}

/** The operations of each part's clients; undefined for parts that have none. */
function askedBy(parts: readonly PartNodes[], { operations }: RunResult): readonly (Asked | undefined)[] {
  const partOfNode = new Map(parts.flatMap(({ ids }, part) => ids.map((id) => [id, part] as const)));
  const asked: (Asked | undefined)[] = parts.map(() => undefined);
  for (const op of operations) {
    const part = partOfNode.get(hostOf(op.client));
    if (part === undefined) continue;
    const { due, good } = (asked[part] ??= { due: [], good: [] });
    due.push(awaitedFrom(op));
    if (op.outcome === 'ok') good.push(op.completedAt);
  }
  return asked;
}

function partOf({ name, role, ids }: PartNodes, asked: Asked | undefined, result: RunResult, bins: Bins): MapPart {
  const clients = asked === undefined ? {} : { asked: countsIn(bins, asked.due), good: countsIn(bins, asked.good) };
  return { name, role, count: ids.length, nodes: nodesOf(ids, result, bins), ...clients };
}

const WORDS: Readonly<Record<string, string>> = {
  crash: 'crashed',
  'crash-loop': 'crashing',
  destroy: 'destroyed',
  restart: 'restarted',
  wipe: 'wiped',
  pause: 'paused',
  stall: 'stalled',
  partition: 'cut off',
  'partition-one-way': 'cut off one way',
  'partition-partial': 'cut off from some',
  isolate: 'cut off',
  flapping: 'cut off at times',
  'link-delay': 'reached late',
  loss: 'losing messages',
};

interface Planned {
  readonly id?: unknown;
  readonly kind?: unknown;
}

const faultsOf = (result: RunResult): readonly MapFault[] =>
  result.faults
    .filter(({ effects }) => effects > 0)
    .map((fault) => {
      const planned = (result.schedule as readonly Planned[]).find(({ id }) => id === fault.id);
      const kind = String(planned?.kind ?? 'fault');
      return {
        id: fault.id,
        text: fault.text,
        word: WORDS[kind] ?? kind.replaceAll('-', ' '),
        nodes: bandNodes(fault, result),
        at: fault.at,
        until: fault.until ?? result.engine.reached,
      };
    });

/**
 * When most operations of clients come to nothing, else when most calls fail or messages are lost; where nothing does, the middle of the
 * first fault, or of the run.
 */
function openingOf({ bins, parts, links, faults, end }: Omit<MapData, 'opening'>): Micros {
  const middles = Array.from({ length: bins.count }, (_, i) => Math.min(end, (i + 0.5) * bins.width));
  const total = (lists: readonly (readonly number[])[], at: Micros): number =>
    lists.reduce((sum, list) => sum + around(bins, list, at), 0);
  const asked = parts.map((part) => part.asked ?? []);
  const good = parts.map((part) => part.good ?? []);
  const bad = links.map((link) => link.bad);
  const missing = (at: Micros): number => total(asked, at) - total(good, at);
  for (const wrong of [missing, (at: Micros): number => total(bad, at)]) {
    const worst = middles.reduce((a, b) => (wrong(b) > wrong(a) ? b : a), 0);
    // Some are always on their way.
    if (wrong(worst) > total(asked, worst) * 0.2) return Math.round(worst);
  }
  const [first] = faults;
  return Math.round(first === undefined ? end / 2 : (first.at + first.until) / 2);
}
