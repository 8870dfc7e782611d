/**
 * The data for the system map: components, the traffic between them, and faults, over time. It is plain data, built
 * from a run whose traffic was counted.
 */
import { consumersOf, withDeliveries, type BinnedSeries } from './consumers.ts';
import { type Bins, countsIn, ratios, totalsPerBin, type Series } from '../base/time-bins.ts';
import { smoothedAt } from './smoothing.ts';
import { clientNodeOf } from '../../sim/history/client-groups.ts';
import { isTransient } from '../../sim/base/instantaneous-faults.ts';
import type { Micros } from '../../sim/base/time.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { Traffic } from '../../sim/world/metrics/traffic.ts';
import { faultKind } from '../../explain/facts/fault-window.ts';
import { headline } from '../../explain/facts/headline.ts';
import { bandNodes } from '../views/lanes.ts';
import { idleOptionalNodes } from '../../explain/facts/maelstrom-run.ts';
import { componentsWith } from '../base/components.ts';
import { linksOf, type MapLink, withRequests } from './links.ts';
import { type MapNode, metricsOf, nodesOf, unusedNodes } from './map-nodes.ts';
import { boxesOf, type ComponentNodes } from './boxes.ts';

export interface ChartedRequests {
  readonly bins: Bins;
  readonly offered: Series;
  readonly successful: Series;
  readonly errorRate: Series;
  readonly latency?: { readonly p50: Series };
}

export interface MapPart {
  readonly name: string;
  /** The type of the component. */
  readonly role: string;
  /** The number of nodes in the component. */
  readonly count: number;
  /** The nodes that are shown individually: at most 48, with priority for those affected by faults. */
  readonly nodes: readonly MapNode[];
  /** For clients, the number of operations offered in each bin. `good` counts those of them that succeeded. */
  readonly asked?: readonly number[];
  readonly good?: readonly number[];
  /** Those that were in flight at the end of the run and could still succeed. They are not failures. */
  readonly open?: readonly number[];
  /** The dashboard's series of a client group or worker. They replace the smoothed counts, so that one instant has one value. */
  readonly charted?: ChartedRequests;
  /** The queue, log or stream that it consumes. */
  readonly consumes?: string;
  /** For the consumer of a log, a stream or an outbox, the mean number of messages that it has not taken in each bin. */
  readonly lag?: BinnedSeries;
  /** For a cache, the share of its lookups that were hits. */
  readonly hitRate?: BinnedSeries;
  /** The regions of its nodes, if the system has more than one. */
  readonly regions?: readonly string[];
  /** For a box that stands for a tier or a region, the components in it. */
  readonly members?: readonly MapPart[];
}

export interface MapFault {
  readonly id: string;
  readonly text: string;
  /** The label for an affected node, such as `partitioned`. */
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
  /** The time that is shown first, which is when the most operations failed. */
  readonly opening: Micros;
  /** For a map whose boxes are tiers or regions, the map of their members. */
  readonly ungrouped?: MapData;
}

/** The approximate number of positions that a slider can distinguish. */
const MAX_BINS = 128;

/** Returns true if traffic was counted and there are at least two nodes. */
export const hasMap = (result: RunResult): result is RunResult & Required<Pick<RunResult, 'traffic'>> =>
  result.traffic !== undefined && result.nodes.length >= 2;

/**
 * Builds the data for the system map. Returns undefined if traffic was not counted or there is only one node. It shows
 * only the nodes of `components`, which by default are those of the result.
 */
export function mapOf(result: RunResult, components?: readonly ComponentNodes[]): MapData | undefined {
  return hasMap(result) ? buildMap(result, result.traffic, components) : undefined;
}

/** Builds the map of any number of nodes. */
export function buildMap(result: RunResult, traffic: Traffic, components?: readonly ComponentNodes[]): MapData {
  const { engine } = result;
  const end = Math.max(1, engine.reached);
  const width = traffic.every * Math.max(1, Math.ceil(end / traffic.every / MAX_BINS));
  const bins = { width, count: Math.ceil(end / width) };
  const unused = unusedNodes(result);
  const idle = idleOptionalNodes(result);
  const grouped = (components ?? boxesOf(componentsWith(result, ({ id }) => !idle.includes(id)))).map((part) => ({
    ...part,
    ids: part.ids.filter((id) => !unused.has(id)),
  }));
  const shown = new Set(grouped.flatMap(({ ids }) => ids));
  const asked = askedBy(grouped, result);
  const consumers = consumersOf(result, grouped, { ...bins, end });
  const parts = grouped.map((part, i) => ({ ...partOf(part, asked[i], result, bins), ...consumers[i]?.shown }));
  const map = {
    end,
    bins,
    parts,
    links: withDeliveries(withRequests(linksOf(traffic, bins, grouped), parts), parts, consumers),
    faults: faultsOf(result)
      .filter((fault) => fault.nodes.length === 0 || fault.nodes.some((id) => !unused.has(id)))
      .map((fault) => withoutHidden(fault, shown)),
  };
  return { ...map, opening: openingOf(map, earliestOpening(map.faults, result), headline(result).at) };
}

/** Operations are counted at their start, so those that the first fault interrupts seem to fail before it. */
function earliestOpening(faults: readonly MapFault[], { operations }: RunResult): Micros {
  // Nodes call their peers before those have booted, which affects no client.
  const start = operations[0]?.invokedAt ?? 0;
  if (faults.length === 0) return start;
  const first = Math.min(...faults.map(({ at }) => at));
  return operations.some(({ outcome, completedAt }) => outcome !== 'ok' && completedAt < first) ? start : first;
}

/** A fault that affects only internal nodes keeps them, so that it can still be described. */
function withoutHidden(fault: MapFault, shown: ReadonlySet<string>): MapFault {
  const nodes = fault.nodes.filter((id) => shown.has(id));
  return nodes.length === 0 ? fault : { ...fault, nodes };
}

interface Asked {
  /** The intended start times of all operations. `good` has those of the successful ones, so none is missed while in flight. */
  readonly due: Micros[];
  readonly good: Micros[];
  readonly pending: Micros[];
  /** The latency of the slowest success. A pending operation that has waited longer counts as failed. */
  slowest: Micros;
}

/** Returns the client operations of each component, or undefined for a component without any. */
function askedBy(parts: readonly ComponentNodes[], { operations }: RunResult): readonly (Asked | undefined)[] {
  const partOfNode = new Map(parts.flatMap(({ ids }, part) => ids.map((id) => [id, part] as const)));
  const asked: (Asked | undefined)[] = parts.map(() => undefined);
  for (const op of operations) {
    const part = partOfNode.get(clientNodeOf(op));
    if (part === undefined) continue;
    const own: Asked = (asked[part] ??= { due: [], good: [], pending: [], slowest: 0 });
    const start = latencyStart(op);
    own.due.push(start);
    if (op.outcome === 'pending') own.pending.push(start);
    if (op.outcome !== 'ok') continue;
    own.good.push(start);
    own.slowest = Math.max(own.slowest, op.completedAt - start);
  }
  return asked;
}

function seriesOf(
  { due, good, pending, slowest }: Asked,
  end: Micros,
  bins: Bins,
): Pick<MapPart, 'asked' | 'good' | 'open'> {
  const open = pending.filter((start) => end - start <= slowest);
  return {
    asked: countsIn(bins, due),
    good: countsIn(bins, good),
    ...(open.length === 0 ? {} : { open: countsIn(bins, open) }),
  };
}

function partOf(
  { name, role, type = role, ids }: ComponentNodes,
  asked: Asked | undefined,
  result: RunResult,
  bins: Bins,
): MapPart {
  const clients = asked === undefined ? {} : seriesOf(asked, result.engine.reached, bins);
  const own = new Set(ids);
  const regions = [...new Set(result.nodes.filter(({ id }) => own.has(id)).map(({ region }) => region))];
  const placed = result.nodes.some(({ region }) => region !== result.nodes[0]?.region) ? { regions } : {};
  const cache = type === 'cache' || type === 'cdn' ? hitRateOf(ids, result, bins) : {};
  return { name, role: type, count: ids.length, nodes: nodesOf(ids, result, bins), ...clients, ...placed, ...cache };
}

function hitRateOf(ids: readonly string[], result: RunResult, bins: Bins): Pick<MapPart, 'hitRate'> {
  const counted = (...names: readonly string[]): readonly number[] => {
    const series = ids.flatMap((id) => names.flatMap((name) => metricsOf(result).counter(id, name)?.series ?? []));
    const counts = totalsPerBin({ ...bins, end: bins.count * bins.width }, series);
    return counts.map((_, bin) => smoothedAt(bins, counts, (bin + 0.5) * bins.width));
  };
  const values = ratios(counted('hits'), counted('hits', 'misses'));
  return values.every((value) => value === null) ? {} : { hitRate: { bins, values } };
}

const WORDS: Readonly<Record<string, string>> = {
  crash: 'crashed',
  'crash-loop': 'crashing',
  destroy: 'destroyed',
  restart: 'restarted',
  wipe: 'wiped',
  kill: 'killed',
  failover: 'failed over',
  terminate: 'terminated',
  'rolling-restart': 'restarted',
  pause: 'paused',
  stall: 'stalled',
  partition: 'partitioned',
  'partition-one-way': 'partitioned one way',
  'partition-partial': 'partly partitioned',
  isolate: 'isolated',
  flapping: 'flapping',
  'link-delay': 'network delay',
  loss: 'packet loss',
};

/** The time for which the map shows an instantaneous fault, in µs. */
const SHOWN_FOR = 1e6;

const faultsOf = (result: RunResult): readonly MapFault[] =>
  result.faults
    .filter(({ effects }) => effects > 0)
    .map((fault) => {
      const kind = String(faultKind(fault, result) ?? 'fault');
      return {
        id: fault.id,
        text: fault.text,
        word: WORDS[kind] ?? kind.replaceAll('-', ' '),
        nodes: bandNodes(fault, result),
        at: fault.at,
        until: fault.until ?? (isTransient(kind) ? fault.at + SHOWN_FOR : result.engine.reached),
      };
    });

/**
 * Returns the time at which the most client operations fail, otherwise the time at which the most calls fail or
 * messages are lost. If few fail, returns the middle of the first fault, the time of the violation, or the middle of the run.
 */
function openingOf(
  { bins, parts, links, faults, end }: Omit<MapData, 'opening'>,
  from: Micros,
  violatedAt = end,
): Micros {
  const middles = Array.from({ length: bins.count }, (_, i) => Math.min(end, (i + 0.5) * bins.width)).filter(
    (at) => at >= from,
  );
  const total = (lists: readonly (readonly number[])[], at: Micros): number =>
    lists.reduce((sum, list) => sum + smoothedAt(bins, list, at), 0);
  const asked = parts.map((part) => part.asked ?? []);
  const good = parts.flatMap((part) => [part.good ?? [], part.open ?? []]);
  const bad = links.map((link) => link.bad);
  const missing = (at: Micros): number => total(asked, at) - total(good, at);
  for (const wrong of [missing, (at: Micros): number => total(bad, at)]) {
    const worst = middles.reduce((a, b) => (wrong(b) > wrong(a) ? b : a), from);
    if (wrong(worst) > total(asked, worst) * 0.2) return Math.round(worst);
  }
  const [first] = faults;
  return Math.round(
    first === undefined ? (violatedAt < end ? violatedAt : end / 2) : (first.at + Math.min(end, first.until)) / 2,
  );
}
