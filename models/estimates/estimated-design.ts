/** An estimate as a design that can be run: dividing by what a server bears says nothing of how long requests wait. */
import { ConfigError } from '../../sim/index.ts';
import { estimate, estimatedLoad, type EstimateOptions } from './estimate.ts';
import { rateText, readRate } from './quantities.ts';

/** Of a run, about: enough for a 99th percentile. */
const REQUESTS = 10_000;

const digits = (value: number): number => Number(value.toPrecision(4));

/** The text of a document: one server with its share of the peak. Throws ConfigError. */
export function estimatedDesign(options: EstimateOptions): string {
  const servers = estimate(options).find(({ name }) => name === 'servers')?.value;
  const { rate, reads } = estimatedLoad(options);
  if (options.server === undefined || servers === undefined)
    throw new ConfigError('estimate.server', undefined, 'what one server bears, such as 1k/s: the design is of one');
  const bears = readRate(options.server, 'estimate.server');
  const own = rate / servers;
  const work = Math.max(1, Math.round(1e6 / bears));
  return `question: How long do requests wait at a peak of ${rateText(rate)}, at one server of ${servers}?
run: ${Math.min(3_600, Math.ceil(REQUESTS / own) + 1)}s

parts:
  users: { is: clients, rate: ${digits(own)}/s, reads: ${digits(reads * 100)}%, calls: server }
  server: { is: server, work: exponential ${work}us }

promises:
  latency: 99% within ${digits(work / 50)}ms # twenty times the work of a request`;
}
