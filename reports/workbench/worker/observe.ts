/** Runs a design and converts the result to the data that the workbench shows. */
import { typeAndScope } from '../../../sim/base/check-type.ts';
import { failingClasses } from '../../map/failing-classes.ts';
import { codedWarnings } from '../../model/run-outline.ts';
import { warningText } from '../../model/warning-sections.ts';
import { ledgerTable } from '../../summary/ledger-table.ts';
import {
  clientTable,
  componentTable,
  formatBottleneck,
  imbalanceNotes,
  stalenessNote,
  type SummaryTable,
} from '../../summary/tables.ts';
import type { RunSummary } from '../../summary/summary-data.ts';
import { summariseLoad } from '../../summary/run-summary.ts';
import { violationTime } from '../../../explain/facts/violation-time.ts';
import { totalsPerBin } from '../../base/time-bins.ts';
import { clientGroups, run, type RunResult, type Scenario, readParams } from '../../../sim/internal.ts';
import type { Traffic } from '../../../sim/world/metrics/traffic.ts';
import { dashboardOf, type DashboardData } from '../../dashboard/dashboard-data.ts';
import { counterSeries } from '../../dashboard/resource-series.ts';
import { NodeMetrics } from '../../summary/node-metrics.ts';
import { EjectionLog } from '../../map/ejections.ts';
import { componentsOf } from '../../base/components.ts';
import { boxesOf, type ComponentNodes } from '../../map/boxes.ts';
import { buildMap, type MapData } from '../../map/map-data.ts';
import { withUnits } from '../../../explain/base/quantity.ts';
import { isSameData } from '../../../sim/base/values/same-data.ts';
import { runWarnings } from '../../summary/warnings.ts';
import type { CheckResult, Measurements, Outcome } from '../messages.ts';
import { EJECTIONS, ejectionsCheck } from './balancers.ts';
import { withChartedRates } from './charted-rates.ts';
import { chartOf, plotting } from './check-chart.ts';
import { PROGRESS, progressCheck } from './progress.ts';
import type { Choice } from './variants.ts';

/** Runs one variant. Errors from `run` propagate. */
export function outcomeOf(scenario: Scenario, { title, params }: Choice, report: (fraction: number) => void): Outcome {
  const ejections = new EjectionLog();
  const own = readParams(scenario.params, params);
  const checks: Scenario['checks'] = (built) => {
    // A repetition with other parameters, such as a longer one, must not add its ejections to the map.
    const isShown = isSameData((built as { readonly params: unknown }).params, own);
    const log = isShown ? ejections : new EjectionLog();
    return [...scenario.checks(built).map(plotting), ejectionsCheck(log), progressCheck(report)];
  };
  const watched: Scenario = { ...scenario, checks };
  const result = run(watched, { seed: scenario.seed, params, traffic: { latency: true } });
  const components = boxesOf(componentsOf(result).filter(({ owner }) => owner === undefined));
  const traffic = result.traffic as Required<Traffic>;
  const map = withEjections(buildMap(result, traffic, components), ejections);
  const dashboard = dashboardOf(result, { components });
  const summary = summariseLoad(result);
  return {
    title,
    seed: result.seed,
    digest: result.digest,
    map: dashboard === undefined ? map : withChartedRates(map, dashboard, components, traffic.latency),
    dashboard,
    measurements: measurementsOf(result, components, map),
    promises: checksOf(result, dashboard),
    warnings: codedWarnings(runWarnings(result)).map(warningText),
    staleReads: (result.staleness ?? []).filter(({ unit }) => unit === 'reads').map(stalenessNote),
    imbalances: summary.components.flatMap((one) => imbalanceNotes(one).map((text) => ({ component: one.name, text }))),
    tables: [clientTable(summary), withBottleneck(componentTable(summary), summary), ledgerTable(summary)],
    isExpected: result.expectation.met,
  };
}

const withBottleneck = (table: SummaryTable, { bottleneck }: RunSummary): SummaryTable =>
  bottleneck ? { ...table, notes: [...table.notes, `Bottleneck: ${formatBottleneck(bottleneck)}`] } : table;

const checksOf = (result: RunResult, dashboard: DashboardData | undefined): readonly CheckResult[] =>
  result.verdicts
    .filter(({ check }) => check !== EJECTIONS && check !== PROGRESS)
    .map((verdict) => {
      const { check, status, message } = verdict;
      const from = status === 'violated' ? violationTime(verdict, result) : undefined;
      return {
        check,
        ...typeAndScope(verdict),
        status,
        measured: withUnits(message),
        sentence: withUnits(verdict.witness?.sentence ?? message),
        chart: dashboard && chartOf(verdict, from, dashboard),
        isExpected: (status === 'violated') === (result.expectation.checks?.includes(check) ?? false),
        ...(from === undefined ? {} : { from }),
      };
    });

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
    const own = ids.flatMap((id) => operations.get(id) ?? []);
    return {
      failing: failingClasses(
        own.filter(({ background }) => background !== true),
        bins,
        end,
      ),
      retries: counted('retries', 'retry.retries'),
      limited: counted('limited'),
    };
  });
}
