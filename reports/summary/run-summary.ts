/** Turns the result of a run into its summary. */
import { sum } from '../../sim/base/collections.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { findBottleneck, findFatalKills } from './bottleneck.ts';
import { summariseClients } from './clients.ts';
import { componentRows, summariseComponents } from './components.ts';
import { greatest, NodeMetrics } from './node-metrics.ts';
import { resourceGroups, type ResourceOwner } from './resource-groups.ts';
import { resourcesOf, sharesQueue, whileActive, withoutSpares, type LoadedRun } from './resources.ts';
import { memoize } from '../../explain/base/memoize.ts';
import { summariseServices } from './services.ts';
import type { RunSummary } from './summary-data.ts';
import { talliesOf } from './tallies.ts';

/**
 * Returns the measurements of a run for each client group and each component, and names the bottleneck. The function is pure.
 *
 * Run with `traffic: true` to get the throughput of components that do not count their own requests, such as custom actors.
 *
 * @example
 * const { clients, bottleneck } = summariseRun(run(scenario, { seed: '1' }));
 * console.log(clients[0]?.latency?.p99Us, bottleneck?.component);
 */
export function summariseRun(result: RunResult): RunSummary {
  const summary = summariseLoad(result);
  const services = summariseServices(result, summary.load);
  return services.length === 0 ? summary : { ...summary, services };
}

/** Returns the summary without the services. The simulator that reports embed needs only this part. */
export const summariseLoad: (result: RunResult) => RunSummary = memoize(loadOf);

function loadOf(result: RunResult): RunSummary {
  const end = result.engine.reached;
  // The latencies and errors of an exercise are generated, and say nothing about the class.
  if (result.exercise !== undefined)
    return { load: { fromUs: 0, toUs: end }, clients: [], components: [], resources: [] };
  const metrics = new NodeMetrics(result.metrics);
  const tallies = talliesOf(result);
  const clients = summariseClients(result, metrics, tallies);
  const fromUs = clients.reduce((first, { load }) => Math.min(first, load.fromUs), end);
  const toUs = Math.min(end, greatest(clients.map(({ load }) => load.toUs)));
  const load = toUs > fromUs ? { fromUs, toUs } : { fromUs: 0, toUs: end };
  const clientNodes = new Set(clients.flatMap(({ nodes }) => nodes));
  const rows = componentRows(result, clientNodes, metrics);
  const names = new Map(rows.flatMap(({ name, instances }) => instances.map((node) => [node, name] as const)));
  const callers = clients.map((group) => ({
    ...group,
    role: 'client',
    nodes: group.nodes.filter((node) => !names.has(node)),
  }));
  for (const { name, nodes } of callers) for (const node of nodes) names.set(node, name);
  const run: LoadedRun = { metrics, load, end, componentOf: (node) => names.get(node) };
  const pooled = new Set(rows.flatMap((row) => (sharesQueue(row, metrics) ? row.instances : [])));
  const measured = new Map(
    [...rows.map(({ instances }) => withoutSpares(instances, metrics)), ...callers.map(({ nodes }) => nodes)].flatMap(
      (nodes) =>
        nodes.map(
          (node) =>
            [node, resourcesOf(node, nodes.length > 1 && !pooled.has(node) ? whileActive(node, run) : run)] as const,
        ),
    ),
  );
  const components = summariseComponents(result, rows, measured, run, tallies);
  const owners = [
    ...callers,
    ...components.map((one) => ({ ...one, nodes: one.instances.map(({ node }) => node) })),
  ].map((one): ResourceOwner => ({ ...one, resources: one.nodes.flatMap((node) => measured.get(node) ?? []) }));
  const groups = owners.flatMap((owner) => resourceGroups(owner, run));
  const bottleneck = findFatalKills(components, clients, metrics) ?? findBottleneck(result, owners, groups, run);
  const resources = groups.map(({ summary }) => summary);
  const { ledger, staleness } = result;
  const counters = result.metrics.counters.filter(({ name }) => name === 'declined');
  const declined = (result.components ?? [])
    .map(({ name, instances }) => ({
      component: name,
      count: sum(counters.map(({ scope, value }) => (instances.includes(scope) ? value : 0))),
    }))
    .filter(({ count }) => count > 0);
  return {
    load,
    clients,
    components,
    resources,
    ...(bottleneck && { bottleneck }),
    ...(ledger && { ledger }),
    ...(staleness && { staleness }),
    ...(declined.length > 0 && { declined }),
  };
}
