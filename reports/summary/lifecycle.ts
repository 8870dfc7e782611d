/** Summarises what happened to the instances of a component: kills, scaling and rollouts. */
import { sum } from '../../sim/base/collections.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { greatest, type NamedGauge, type NodeMetrics } from './node-metrics.ts';
import type { LoadedRun } from './resources.ts';
import type { ComponentSummary, IdleAutoscaler, InstanceCount, KillSummary, RolloutSummary } from './summary-data.ts';

export function lifecycleOf(
  nodes: readonly string[],
  controllers: readonly string[],
  run: LoadedRun,
): Pick<ComponentSummary, 'kills' | 'readinessFailures' | 'scaling' | 'peakInstances' | 'idleAutoscaler'> {
  const kills = killsOf(nodes, controllers, run.metrics);
  const readinessFailures = run.metrics.total(controllers, 'withdrawn');
  const scaling = turningPoints(instanceCounts(nodes, controllers, run));
  const peakInstances = greatest(scaling.map(({ instances }) => instances));
  const idleAutoscaler = idleAutoscalerOf(controllers, scaling, run.metrics);
  return {
    ...(idleAutoscaler && { idleAutoscaler }),
    ...(kills === undefined ? {} : { kills }),
    ...(readinessFailures === 0 ? {} : { readinessFailures }),
    ...(scaling.length < 2 ? {} : { scaling }),
    ...(peakInstances > 0 && peakInstances < nodes.length ? { peakInstances } : {}),
  };
}

function idleAutoscalerOf(
  [controller = '']: readonly string[],
  scaling: readonly InstanceCount[],
  metrics: NodeMetrics,
): IdleAutoscaler | undefined {
  const peakOf = (name: string): number | undefined => metrics.gauge(controller, `autoscale.${name}`)?.max;
  const max = peakOf('max');
  if (max === undefined || metrics.total([controller], 'scaled') > 0) return undefined;
  return {
    isAtMaximum: (scaling[0]?.instances ?? 0) >= max,
    metrics: (['cpu', 'load'] as const).flatMap((metric) => {
      const peak = peakOf(metric);
      const target = peakOf(`${metric}Target`);
      return peak === undefined || target === undefined ? [] : { metric, peak, target };
    }),
  };
}

function killsOf(
  nodes: readonly string[],
  controllers: readonly string[],
  metrics: NodeMetrics,
): KillSummary | undefined {
  const outOfMemory = metrics.total(nodes, 'out-of-memory');
  const liveness = metrics.total(controllers, 'killed');
  if (outOfMemory + liveness === 0) return undefined;
  const firsts = [
    ...nodes.flatMap((node) => metrics.counter(node, 'out-of-memory')?.series ?? []),
    ...controllers.flatMap((node) => metrics.counter(node, 'killed')?.series ?? []),
  ].map(({ bucketUs, values }) => bucketUs * values.findIndex((count) => count > 0));
  return { outOfMemory, liveness, firstAtUs: firsts.toSorted((a, b) => a - b)[0] ?? 0 };
}

/** Samples the gauge of the controller, or else those of a pool that scales inside one node, or of the instances. */
function instanceCounts(
  nodes: readonly string[],
  controllers: readonly string[],
  { metrics, end }: LoadedRun,
): readonly InstanceCount[] {
  const gauges = (scopes: readonly string[], name: string): readonly NamedGauge[] =>
    scopes.flatMap((scope) => metrics.gauge(scope, name) ?? []);
  const running = gauges(nodes, 'running');
  const source = [gauges(controllers, 'instances'), gauges(nodes, 'replicas'), running].find(
    ({ length }) => length > 0,
  );
  const step = source?.[0]?.series?.bucketUs;
  if (source === undefined || step === undefined) return [];
  const levelAt = (some: readonly NamedGauge[], atUs: number): number =>
    sum(
      some.map(({ series, value }) =>
        atUs < end ? (series?.max[Math.floor(atUs / series.bucketUs)] ?? value) : value,
      ),
    );
  const counts = Array.from({ length: Math.ceil(end / step) + 1 }, (_, i) => Math.min(end, i * step)).map((atUs) => ({
    atUs,
    instances: levelAt(source, atUs),
  }));
  // The gauge of a controller is 0 while the controller is down, although its instances keep running.
  return counts.filter(({ atUs, instances }) => instances > 0 || levelAt(running, atUs) === 0);
}

/** Returns the first, the lowest, the highest and the last count in time order, without repetitions. */
function turningPoints(counts: readonly InstanceCount[]): readonly InstanceCount[] {
  const changes = counts.filter(isChange);
  const byCount = changes.toSorted((a, b) => a.instances - b.instances);
  const highest = changes.find(({ instances }) => instances === byCount.at(-1)?.instances);
  const kept = new Set([changes[0], byCount[0], highest, changes.at(-1)]);
  return changes.filter((count) => kept.has(count)).filter(isChange);
}

const isChange = ({ instances }: InstanceCount, i: number, all: readonly InstanceCount[]): boolean =>
  instances !== all[i - 1]?.instances;

/** The status that each stage of the `rollout` model stands for. */
const STATUSES: ReadonlyMap<string, RolloutSummary['status']> = new Map([
  ['canary', 'in progress'],
  ['rolling', 'in progress'],
  ['baking', 'completed'],
  ['done', 'completed'],
  ['stuck', 'stuck'],
  ['taking back', 'rolling back'],
  ['taken back', 'rolled back'],
]);

/** Returns undefined if the rollout did not start, or if the run did not count traffic. */
export function rolloutOf(node: string, { traffic }: RunResult): RolloutSummary | undefined {
  const changes = traffic?.phases.find((phases) => phases.node === node)?.changes ?? [];
  const stages = changes.flatMap(([atUs, stage]) => {
    const status = STATUSES.get(stage);
    return status === undefined ? [] : [{ atUs, status }];
  });
  const first = stages[0];
  const last = stages.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const { status, atUs } = stages.find((stage) => stage.status === last.status) ?? last;
  const rollback = stages.find((stage) => stage.status === 'rolling back' || stage.status === 'rolled back');
  return {
    status,
    startedAtUs: first.atUs,
    ...(status === 'in progress' || status === 'rolling back' ? {} : { endedAtUs: atUs }),
    ...(rollback === undefined ? {} : { rollbackAtUs: rollback.atUs }),
  };
}
