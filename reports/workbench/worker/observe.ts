/** Runs a design and converts the result to the data that the workbench shows. */
import { totalsPerBin, completedIn, type Bins } from '../../base/time-bins.ts';
import { clientGroups, latencyStart, run, type Operation, type RunResult, type Scenario } from '../../../sim/index.ts';
import type { Traffic } from '../../../sim/world/traffic.ts';
import { dashboardOf } from '../../dashboard/dashboard-data.ts';
import { counterSeries } from '../../dashboard/resource-series.ts';
import { NodeMetrics } from '../../summary/node-metrics.ts';
import { EjectionLog } from '../../map/ejections.ts';
import { componentsOf } from '../../base/components.ts';
import { boxesOf, type ComponentNodes } from '../../map/boxes.ts';
import { buildMap, type MapData } from '../../map/map-data.ts';
import { withUnits } from '../../base/quantity.ts';
import type { CheckResult, Measurements, Outcome } from '../messages.ts';
import { EJECTIONS, ejectionsCheck } from './balancers.ts';
import { PROGRESS, progressCheck } from './progress.ts';
import type { Choice } from './variants.ts';

/** Runs one variant. Errors from `run` propagate. */
export function outcomeOf(scenario: Scenario, { title, params }: Choice, report: (fraction: number) => void): Outcome {
  const ejections = new EjectionLog();
  const observers = [ejectionsCheck(ejections), progressCheck(report)];
  const watched: Scenario = { ...scenario, checks: (built) => [...scenario.checks(built), ...observers] };
  const result = run(watched, { seed: scenario.seed, params, traffic: { latency: true } });
  const components = boxesOf(componentsOf(result).filter(({ owner }) => owner === undefined));
  const map = buildMap(result, result.traffic as Traffic, components);
  return {
    title,
    seed: result.seed,
    digest: result.digest,
    map: withEjections(map, ejections),
    dashboard: dashboardOf(result, { components }),
    users: usersIn(map),
    measurements: measurementsOf(result, components, map),
    promises: checksOf(result),
    isExpected: result.expectation.met,
  };
}

const checksOf = ({ verdicts, expectation }: RunResult): readonly CheckResult[] =>
  verdicts
    .filter(({ check }) => check !== EJECTIONS && check !== PROGRESS)
    .map(({ check, status, message, witness }) => ({
      check,
      status,
      measured: withUnits(message),
      isExpected: (status === 'violated') === (expectation.checks?.includes(check) ?? false),
      ...(status === 'violated' && witness?.at !== undefined ? { from: witness.at } : {}),
    }));

const withEjections = (map: MapData, ejections: EjectionLog): MapData => ({
  ...map,
  parts: map.parts.map((part) => ({
    ...part,
    nodes: part.nodes.map((node) => {
      const ejected = ejections.byBackend.get(node.id);
      return ejected === undefined ? node : { ...node, ejected };
    }),
  })),
});

/** Returns the indices of the client components. If there are none, returns those that run operations of their own. */
function usersIn({ parts }: MapData): readonly number[] {
  const asking = parts.flatMap((part, i) => (part.asked === undefined ? [] : [i]));
  const users = asking.filter((i) => parts[i]?.role === 'clients');
  return users.length === 0 ? asking : users;
}

function measurementsOf(
  result: RunResult,
  components: readonly ComponentNodes[],
  { bins, end }: MapData,
): readonly Measurements[] {
  const metrics = new NodeMetrics(result.metrics);
  const operations = clientGroups(result.operations);
  return components.map(({ ids }) => {
    const counted = (...names: readonly string[]): readonly number[] =>
      totalsPerBin({ ...bins, end }, counterSeries(metrics, ids, names));
    return {
      p50: mediansOf(
        ids.flatMap((id) => operations.get(id) ?? []),
        bins,
      ),
      retries: counted('retries', 'retry.retries'),
      limited: counted('limited'),
    };
  });
}

/** Computes the p50 latency of the successful operations in each bin. */
function mediansOf(operations: readonly Operation[], bins: Bins): Measurements['p50'] {
  const successful = operations.filter(({ outcome }) => outcome === 'ok');
  return completedIn(bins, successful).map((bin) => {
    const latencies = bin.map((one) => one.completedAt - latencyStart(one)).sort((a, b) => a - b);
    return latencies[Math.floor(latencies.length / 2)] ?? null;
  });
}
