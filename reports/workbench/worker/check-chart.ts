/** Builds the chart of a check: the plot of its verdict, or else the dashboard's chart of the metric that it limits. */
import { sum } from '../../../sim/base/collections.ts';
import type { Micros } from '../../../sim/base/time.ts';
import type { Plot, Sample } from '../../../sim/check/core/plot.ts';
import type { Check, Verdict } from '../../../sim/index.ts';
import { binAt, binEnd, peakOf, zeros, type TimeBins } from '../../base/time-bins.ts';
import { formatValue } from '../../dashboard/axes.ts';
import type { DashboardData } from '../../dashboard/dashboard-data.ts';
import { chartOfSlo, slosOf } from '../../dashboard/slo-lines.ts';
import type { CheckChart, PlottedChart } from '../messages.ts';

/** Returns the same check, with a plot in its verdict if it has one. */
export const plotting = (check: Check): Check => ({
  ...check,
  begin(view) {
    view.wantsPlots = true;
    return check.begin(view);
  },
});

function eventChart({ title, samples, breakdown }: Plot, bins: TimeBins): PlottedChart {
  const values = zeros(bins);
  for (const { at, value } of samples) values[binAt(bins, at)] = (values[binAt(bins, at)] as number) + value;
  return {
    title,
    remark: breakdown ?? `${formatValue(sum(values), 'count')} in total`,
    unit: 'count',
    name: 'count',
    values,
  };
}

const excessOf = ({ value, limit = 0 }: Sample): number => value - limit;

/** Each bin has the sample that exceeds its limit most. A wait counts in every bin that it spans, with its age by then. */
function levelChart({ title, kind, samples }: Plot, bins: TimeBins): PlottedChart {
  const isWait = kind === 'waits';
  const worst = zeros(bins).map((): Sample | undefined => undefined);
  for (const sample of samples) {
    const { at, value } = sample;
    for (let bin = binAt(bins, isWait ? at - value : at); bin <= binAt(bins, at); bin++) {
      const reading = isWait ? { ...sample, value: value - Math.max(0, at - binEnd(bins, bin)) } : sample;
      if (excessOf(reading) >= excessOf(worst[bin] ?? reading)) worst[bin] = reading;
    }
  }
  const unit = isWait ? 'duration' : 'count';
  const values = worst.map((sample) => sample?.value ?? null);
  const limits = worst.map((sample) => (isWait ? samples[0] : sample)?.limit ?? null);
  const remark = `peak ${formatValue(peakOf(values), unit)}`;
  return { title, remark, unit, name: isWait ? 'longest' : 'highest', values, limits };
}

/** The charts of the metrics that a `metrics` or `recovery` check can limit. */
const METRIC_CHARTS = [
  [/(^|\/)latency\.\w+$/, 'Latency'],
  [/^(ok|fail|info)$|\/availability$/, 'Error rate'],
  [/(^|\/)(goodput|throughput)$|^recovery time$/, 'Throughput'],
  [/\.busy\.\w+$/, 'Utilisation'],
  [/\b(queue|waiting)\.(mean|max)$/, 'Queue length'],
] as const;

function metricChart(verdict: Verdict, { clients, components }: DashboardData): CheckChart | undefined {
  const names = new Set([...clients, ...components].flatMap(({ name, nodes }) => [name, ...nodes]));
  const { metric = '', value } = verdict.measured ?? {};
  const worst = verdict.scopes?.find(({ status, measured }) => status === 'violated' && measured?.value === value);
  const slo = slosOf([{ ...verdict, ...(worst && { scopes: [worst] }) }], names).find(({ line }) => line.isViolated);
  if (slo !== undefined) {
    const { requests } = [...clients, ...components].find(({ name }) => name === slo.scope) ?? clients[0] ?? {};
    // Failed requests count as late, so a latency SLO can be missed without a slow response.
    const isFailing = peakOf(requests?.errorRate) > 0 && peakOf(requests?.latency?.p99) <= slo.line.value;
    return { ...chartOfSlo(slo), ...(isFailing && { title: 'Error rate' }) };
  }
  const title = METRIC_CHARTS.find(([pattern]) => pattern.test(metric))?.[1];
  const subject = [/^(.+)\//.exec(metric)?.[1], worst?.scope, verdict.scope].find((name) => names.has(name ?? ''));
  return title && { title, subject };
}

/** `from` is the time of the violation. A violated check that has no quantity to show gets a chart of that time. */
export function chartOf(verdict: Verdict, from: Micros | undefined, data: DashboardData): CheckChart | undefined {
  const { plot } = verdict;
  if (plot !== undefined && plot.samples.length > 0)
    return (plot.kind === 'events' ? eventChart : levelChart)(plot, data.bins);
  if (from === undefined) return undefined;
  const first: Plot = { title: 'First violation', kind: 'events', samples: [{ at: from, value: 1 }], breakdown: '' };
  return metricChart(verdict, data) ?? eventChart(first, data.bins);
}
