/** The highest throughput that the offered load allows. A symmetric interval around very different runs would exceed it. */
import { maths } from '../../sim/index.ts';
import { sumOf } from '../base/collections.ts';
import { predictionInterval } from './interval.ts';
import type { MeasuredRow, Measurement } from './measurement.ts';
import type { Subject } from './prediction.ts';

const sentIn = ({ rows }: Measurement): number => sumOf(rows, (row) => (row.kind === 'clients' ? row.requests : 0));

const rowIn = ({ rows }: Measurement, { name, kind }: Subject): MeasuredRow | undefined =>
  rows.find((row) => row.name === name && row.kind === kind);

/** Returns the calls to a subject for each request of the clients. */
const callsPerRequest = (run: Measurement, subject: Subject): number =>
  (rowIn(run, subject)?.requests ?? 0) / Math.max(1, sentIn(run));

const highest = (rates: readonly number[]): number => predictionInterval('throughputPerSecond', rates).high;

/** `light` is given if runs collapsed. It shows how many calls there are without the retries of the storm. */
function mostIn(subject: Subject, runs: readonly Measurement[], light: Measurement | undefined): number {
  const received = highest(runs.map((run) => run.offered * callsPerRequest(run, subject)));
  const count = (light && rowIn(light, subject)?.requests) ?? 0;
  const needed =
    light === undefined || count === 0 || subject.kind === 'clients'
      ? Infinity
      : highest(runs.map(({ offered }) => offered)) * callsPerRequest(light, subject) * (1 + 2 / maths.sqrt(count));
  const measured = runs.map((run) => rowIn(run, subject)?.metrics.throughputPerSecond ?? 0);
  return Math.max(Math.min(received, needed), ...measured);
}

/** Each sample has the runs of one design. */
export const mostThroughput = (
  subject: Subject,
  samples: readonly (readonly Measurement[])[],
  light?: Measurement,
): number => Math.max(...samples.map((runs) => mostIn(subject, runs, light)));
