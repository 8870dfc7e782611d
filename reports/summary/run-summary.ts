/** Turns the result of a run into its summary. */
import type { RunResult } from '../../sim/run/result.ts';
import { findBottleneck, findFatalKills } from './bottleneck.ts';
import { summariseClients } from './clients.ts';
import { summariseComponents } from './components.ts';
import { greatest, NodeMetrics } from './node-metrics.ts';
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
export function summariseLoad(result: RunResult): RunSummary {
  const metrics = new NodeMetrics(result.metrics);
  const end = result.engine.reached;
  const tallies = talliesOf(result);
  const clients = summariseClients(result, metrics, tallies);
  const fromUs = clients.reduce((first, { load }) => Math.min(first, load.fromUs), end);
  const toUs = Math.min(end, greatest(clients.map(({ load }) => load.toUs)));
  const load = toUs > fromUs ? { fromUs, toUs } : { fromUs: 0, toUs: end };
  const clientNodes = new Set(clients.flatMap(({ nodes }) => nodes));
  const components = summariseComponents(result, clientNodes, { metrics, load, end }, tallies);
  const bottleneck = findFatalKills(components, clients, metrics) ?? findBottleneck(components, load);
  return { load, clients, components, ...(bottleneck === undefined ? {} : { bottleneck }) };
}
