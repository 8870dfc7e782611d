/** The nodes of a part, with what a map tells of each over time. */
import { isActivity, phaseRank } from '../../sim/base/phases.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { MetricsJson } from '../../sim/metrics/metrics.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { isQueue } from '../analysis/queue-growth.ts';
import { type Bins, levelsIn } from './bins.ts';
import { ejectionsOf, type Stretch } from './ejections.ts';

export interface MapNode {
  readonly id: string;
  /** Its zone or region, where nodes are in several. */
  readonly place?: string;
  /** What it was from when on, where that is worth a word: who leads, who is down. Empty: nothing of the kind. */
  readonly phases?: readonly (readonly [at: Micros, phase: string])[];
  /** Share of its cores that are at work, by bin. */
  readonly busy?: readonly number[];
  /** Requests that wait, by bin. */
  readonly queue?: readonly number[];
  /** When a load balancer kept requests from it. */
  readonly ejected?: readonly Stretch[];
}

/** More are counted only. */
const MOST_SHOWN = 48;

/** In their own order; where there are too many, those that faults strike are kept first. */
export function nodesOf(ids: readonly string[], result: RunResult, bins: Bins): readonly MapNode[] {
  const struck = new Set(result.faults.flatMap((fault) => (fault.effects > 0 ? fault.nodes : [])));
  const ranked = ids.length <= MOST_SHOWN ? ids : ids.toSorted((a, b) => Number(struck.has(b)) - Number(struck.has(a)));
  const shown = new Set(ranked.slice(0, MOST_SHOWN));
  return result.nodes.filter(({ id }) => shown.has(id)).map((node) => nodeOf(node, result, bins));
}

type ResultNode = RunResult['nodes'][number];

function nodeOf(node: ResultNode, result: RunResult, bins: Bins): MapNode {
  const { id } = node;
  const gauges = result.metrics.gauges.filter(({ scope, series }) => scope === id && series !== undefined);
  const busy = gauges.find(({ name, capacity = Infinity }) => name === 'cpu.busy' && capacity < Infinity);
  const [queue] = gauges.filter(({ name, max }) => isQueue(name) && max > 0).toSorted((a, b) => b.max - a.max);
  const place = placeOf(node, result.nodes);
  const phases = phasesOf(node, result);
  const ejected = ejectionsOf(result).get(id);
  return {
    id,
    ...(place === undefined ? {} : { place }),
    ...(phases.length === 0 ? {} : { phases }),
    ...(busy === undefined ? {} : { busy: levelOf(busy, bins, busy.capacity) }),
    ...(queue === undefined ? {} : { queue: levelOf(queue, bins) }),
    ...(ejected === undefined ? {} : { ejected }),
  };
}

const levelOf = ({ series }: MetricsJson['gauges'][number], bins: Bins, full = 1): readonly number[] =>
  levelsIn(
    bins,
    series?.bucketUs ?? 1,
    (series?.values ?? []).map((level) => level / full),
  );

function placeOf({ zone, region }: ResultNode, nodes: RunResult['nodes']): string | undefined {
  const named = [
    nodes.some((other) => other.region !== region) ? region : '',
    nodes.some((other) => other.region === region && other.zone !== zone) ? zone : '',
  ].filter((part) => part !== '');
  return named.length === 0 ? undefined : named.join(' ');
}

/** Who leads, who is about to, who is down; what a node does from one moment to the next is left out. */
function phasesOf({ id, phase, role }: ResultNode, { traffic }: RunResult): readonly (readonly [Micros, string])[] {
  const changes = traffic?.phases.find(({ node }) => node === id)?.changes ?? [[0, phase] as const];
  const told = changes.map(
    ([at, word]) => [at, word === role || isActivity(word) || phaseRank(word) === 'ordinary' ? '' : word] as const,
  );
  return told.filter(([, word], i) => word !== (told[i - 1]?.[1] ?? ''));
}
