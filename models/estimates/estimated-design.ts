/**
 * Converts an estimate to a runnable design. Dividing the load by a server's capacity gives a server count, but says
 * nothing about queueing delay.
 */
import { ConfigError } from '../../sim/index.ts';
import { estimate, estimatedLoad, type EstimateOptions } from './estimate.ts';
import { rateText, readRate } from './quantities.ts';

/** The approximate number of requests in a run: enough to measure p99. */
const REQUESTS = 10_000;

const digits = (value: number): number => Number(value.toPrecision(4));

/**
 * Returns a YAML design that simulates one server with its share of the estimated peak load.
 * @throws ConfigError if an option is invalid or `server` is missing.
 */
export function estimatedDesign(options: EstimateOptions): string {
  const servers = estimate(options).find(({ name }) => name === 'servers')?.value;
  const { rate, reads } = estimatedLoad(options);
  if (options.server === undefined || servers === undefined)
    throw new ConfigError(
      'estimate.server',
      undefined,
      'the capacity of one server, such as 1k/s, because the design simulates one server',
    );
  const capacity = readRate(options.server, 'estimate.server');
  const own = rate / servers;
  const work = Math.max(1, Math.round(1e6 / capacity));
  return `question: How long do requests wait at a peak of ${rateText(rate)}, on one server of ${servers}?
duration: ${Math.min(3_600, Math.ceil(REQUESTS / own) + 1)}s

components:
  users: { type: clients, rate: ${digits(own)}/s, reads: ${digits(reads * 100)}%, calls: server }
  server: { type: server, service time: exponential ${work}us }

checks:
  latency: p99 <= ${digits(work / 50)}ms # twenty times the mean service time`;
}
