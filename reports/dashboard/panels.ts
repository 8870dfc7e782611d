/** Chooses the charts of a client group or component, with their lines and scales. */
import { peakOf, type Series } from '../base/time-bins.ts';
import { counted } from '../base/quantity.ts';
import { formatValue, linearAxis, logAxis, type Axis, type Unit } from './axes.ts';
import { overallErrorRate, type Subject } from './dashboard-data.ts';
import type { LatencySeries, RequestSeries } from './request-series.ts';
import type { NamedSeries } from './resource-series.ts';
import type { SloLine } from './slo-lines.ts';

export interface Line extends NamedSeries {
  /** The colour's name in the style sheet. */
  readonly tone: 'grey' | 'green' | 'red' | 'blue' | 'purple' | 'amber';
  readonly shape: 'solid' | 'dashed' | 'dotted' | 'area' | 'crosses' | 'rings';
}

export interface Panel {
  readonly title: string;
  /** A figure for the whole run. */
  readonly remark: string;
  readonly unit: Unit;
  readonly axis: Axis;
  readonly lines: readonly Line[];
  readonly slos: readonly SloLine[];
  /** The error rate, which a latency chart shows as red shading. */
  readonly failures?: Series;
}

/** Returns throughput, error rate and latency, followed by the resources that the subject has. */
export function panelsOf(subject: Subject): readonly Panel[] {
  const { requests, utilisation, queues, hitRate, instances, service } = subject;
  return [
    requests && throughputPanel(requests, subject.isWorker === true),
    service === undefined ? requests && errorPanel(subject, requests) : undefined,
    requests?.latency && latencyPanel(subject, requests.latency, requests.errorRate),
    ...(service?.charts ?? []).map(({ title, unit, series }) => levelPanel(title, unit, series)),
    utilisation && levelPanel('Utilisation', 'share', utilisation),
    queues && levelPanel('Queue length', 'count', queues),
    hitRate && { ...levelPanel('Hit rate', 'share', [{ name: 'hits', values: hitRate }]), remark: 'share of lookups' },
    instances && levelPanel('Instances', 'count', instances),
  ].filter((panel) => panel !== undefined);
}

const highest = (lines: readonly NamedSeries[], slos: readonly SloLine[] = []): number =>
  peakOf([...lines.map(({ values }) => peakOf(values)), ...slos.map(({ value }) => value)]);

function throughputPanel({ offered, successful, totals }: RequestSeries, isWorker: boolean): Panel {
  const lines: readonly Line[] = [
    { name: 'successful', values: successful, tone: 'green', shape: 'area' },
    { name: isWorker ? 'started' : 'offered', values: offered, tone: 'grey', shape: 'dashed' },
  ];
  const remark = counted(totals.offered, isWorker ? 'job' : 'request');
  return { title: 'Throughput', remark, unit: 'rate', axis: linearAxis(highest(lines) || 1, 'rate'), lines, slos: [] };
}

function errorPanel(subject: Subject, { errorRate }: RequestSeries): Panel {
  const lines: readonly Line[] = [{ name: 'failed', values: errorRate, tone: 'red', shape: 'area' }];
  const slos = subject.slos.filter(({ chart }) => chart === 'errors');
  const [overall, peak] = [overallErrorRate(subject), peakOf(errorRate)].map((share) => formatValue(share, 'share'));
  const remark = peakOf(errorRate) === 0 ? 'no errors' : `${overall} overall, peak ${peak}`;
  const axis = linearAxis(highest(lines, slos) || 0.01, 'share');
  return { title: 'Error rate', remark, unit: 'share', axis, lines, slos };
}

/** A latency axis is logarithmic if its highest value is this many times its lowest. */
const LOGARITHMIC_RANGE = 30;

function latencyPanel(subject: Subject, latency: LatencySeries, errorRate: Series): Panel {
  const { p50, p95, p99, failed, unanswered } = latency;
  const hasFailures = peakOf(errorRate) > 0;
  const lines: readonly Line[] = [
    { name: 'p50', values: p50, tone: 'blue', shape: 'solid' },
    { name: 'p95', values: p95, tone: 'purple', shape: 'dashed' },
    { name: 'p99', values: p99, tone: 'amber', shape: 'solid' },
    ...(hasFailures ? [{ name: 'failed after', values: failed, tone: 'red', shape: 'crosses' } as const] : []),
    ...(unanswered ? [{ name: 'unanswered for', values: unanswered, tone: 'red', shape: 'rings' } as const] : []),
  ];
  const slos = subject.slos.filter(({ chart }) => chart === 'latency');
  const max = highest(lines, slos) || 1_000;
  const lows = [...p50, ...slos.map(({ value }) => value)];
  const min = lows.reduce<number>((low, value) => Math.min(low, value || low), max);
  const axis = max / min >= LOGARITHMIC_RANGE ? logAxis(min, max) : linearAxis(Math.max(4, max), 'duration');
  const remark = `percentiles of successes${axis.isLogarithmic ? ', log scale' : ''}`;
  return {
    title: 'Latency',
    remark,
    unit: 'duration',
    axis,
    lines,
    slos,
    ...(hasFailures ? { failures: errorRate } : {}),
  };
}

const LEVEL_STYLES = [
  { tone: 'blue', shape: 'area' },
  { tone: 'amber', shape: 'dashed' },
  { tone: 'purple', shape: 'dotted' },
  { tone: 'grey', shape: 'solid' },
] as const;

function levelPanel(title: string, unit: Unit, series: readonly NamedSeries[]): Panel {
  const lines = series.map((line, i): Line => ({ ...line, ...(LEVEL_STYLES[i] ?? LEVEL_STYLES[3]) }));
  const axis = linearAxis(unit === 'share' ? 1 : Math.max(4, highest(lines)), unit);
  return { title, remark: `peak ${formatValue(highest(lines), unit)}`, unit, axis, lines, slos: [] };
}
