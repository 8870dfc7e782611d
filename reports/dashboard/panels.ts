/** Chooses the charts of a client group or component, with their lines and scales. */
import { peakOf, type Series, type TimeBins } from '../base/time-bins.ts';
import { counted } from '../../explain/base/quantity.ts';
import { formatValue, linearAxis, logAxis, type Axis, type Unit } from './axes.ts';
import { overallErrorRate, type InstanceSeries, type Subject } from './dashboard-data.ts';
import type { LatencySeries, RequestSeries } from './request-series.ts';
import type { NamedSeries } from './resource-series.ts';
import type { SloLine } from './slo-lines.ts';

export interface Line extends NamedSeries {
  /** The colour's name in the style sheet. */
  readonly tone: 'grey' | 'green' | 'red' | 'blue' | 'purple' | 'amber' | 'teal' | 'pink';
  readonly shape: 'solid' | 'dashed' | 'dotted' | 'area' | 'crosses' | 'rings';
  /** The bins of a line from another run. */
  readonly bins?: TimeBins;
}

export interface Panel {
  readonly title: string;
  /** A figure for the whole run. */
  readonly remark: string;
  readonly unit: Unit;
  readonly axis: Axis;
  readonly lines: readonly Line[];
  readonly slos: readonly SloLine[];
  /** Set if each line is an instance. The lines of other variants are then left out. */
  readonly isByInstance?: true;
}

/** A queue whose mean length stays below this would be an empty chart. */
const NOTABLE_QUEUE = 0.1;

/** Returns throughput, error rate and latency, followed by the resources that the subject has. */
export function panelsOf(subject: Subject): readonly Panel[] {
  const { requests, utilisation, queues, lag, hitRate, instances, service } = subject;
  return [
    requests && throughputPanel(requests, subject.isWorker === true),
    service === undefined ? requests && errorPanel(subject, requests) : undefined,
    requests?.latency && latencyPanel(subject, requests.latency),
    lag && levelPanel('Consumer lag', 'count', [{ name: 'messages behind', values: lag }]),
    ...(service?.charts ?? []).map(({ title, unit, series }) => levelPanel(title, unit, series)),
    utilisation && levelPanel('Utilisation', 'share', utilisation),
    queues && highest(queues) >= NOTABLE_QUEUE ? levelPanel('Queue length', 'count', queues) : undefined,
    hitRate && { ...levelPanel('Hit rate', 'share', [{ name: 'hits', values: hitRate }]), remark: 'share of lookups' },
    instances && levelPanel('Instances', 'count', instances),
    ...instancePanels(subject),
  ].filter((panel) => panel !== undefined);
}

export const SHARE_PANEL = 'Share by instance';
const INSTANCE_TONES = ['blue', 'amber', 'green', 'purple', 'teal', 'pink', 'grey'] as const;
const INSTANCE_SHAPES = ['solid', 'dashed', 'dotted'] as const;

/** Returns the share, the load and the errors of each instance. An instance has the same style in all three. */
function instancePanels({ byInstance = [], requests, utilisation, isWorker }: Subject): readonly Panel[] {
  if (byInstance.length === 0 || requests === undefined) return [];
  const panel = (title: string, remark: string, unit: Unit, valuesOf: (one: InstanceSeries) => Series): Panel => {
    const lines = byInstance.map((one, i): Line => ({
      name: one.id,
      values: valuesOf(one),
      tone: INSTANCE_TONES[i % INSTANCE_TONES.length] as Line['tone'],
      shape: INSTANCE_SHAPES[Math.floor(i / INSTANCE_TONES.length)] ?? 'dotted',
    }));
    return { title, remark, unit, axis: linearAxis(highest(lines) || 1, unit), lines, slos: [], isByInstance: true };
  };
  // The last few requests of a run would make one instance's share jump to 100 %.
  const fewest = peakOf(requests.offered) / 20;
  const shareOf = ({ offered }: InstanceSeries): Series =>
    requests.offered.map((all, bin) => (all && all >= fewest ? Math.min(1, (offered[bin] ?? 0) / all) : null));
  const most = byInstance.reduce((a, b) => (b.totals.offered > a.totals.offered ? b : a));
  const largest = `${most.id} gets ${formatValue(most.totals.offered / requests.totals.offered, 'share')}`;
  const resource = utilisation?.[0]?.name;
  return [
    panel(SHARE_PANEL, largest, 'share', shareOf),
    resource === undefined
      ? panel('Load by instance', isWorker ? 'jobs' : 'requests', 'rate', ({ offered }) => offered)
      : panel('Load by instance', resource, 'share', (one) => one.utilisation ?? []),
    ...(requests.totals.failed > 0 ? [panel('Errors by instance', 'error rate', 'share', (one) => one.errorRate)] : []),
  ];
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

/** Shows the tail before the median. The tail is p99, unless only p95 has an SLO. */
function latencyPanel(subject: Subject, latency: LatencySeries): Panel {
  const { p50, failed, unanswered } = latency;
  const slos = subject.slos.filter(({ chart }) => chart === 'latency');
  const shares = slos.map(({ share }) => share);
  const tail = shares.includes(0.95) && !shares.includes(0.99) ? 'p95' : 'p99';
  const hasFailures = failed.some((time) => time !== null);
  const lines: readonly Line[] = [
    { name: tail, values: latency[tail], tone: 'amber', shape: 'solid' },
    { name: 'p50', values: p50, tone: 'blue', shape: 'solid' },
    ...(hasFailures ? [{ name: 'failed after', values: failed, tone: 'red', shape: 'crosses' } as const] : []),
    ...(unanswered ? [{ name: 'unanswered for', values: unanswered, tone: 'red', shape: 'rings' } as const] : []),
  ];
  return { title: 'Latency', unit: 'duration', lines, slos, ...latencyScale(lines, slos) };
}

function latencyScale(lines: readonly Line[], slos: readonly SloLine[]): Pick<Panel, 'axis' | 'remark'> {
  const max = highest(lines, slos) || 1_000;
  // Failures can be immediate, so only percentiles set the lower end.
  const percentiles = lines.filter(({ tone }) => tone !== 'red').flatMap(({ values }) => values);
  const lows = [...percentiles, ...slos.map(({ value }) => value)];
  const min = lows.reduce<number>((low, value) => Math.min(low, value || low), max);
  const axis = max / min >= LOGARITHMIC_RANGE ? logAxis(min, max) : linearAxis(Math.max(4, max), 'duration');
  return { axis, remark: `of successes${axis.isLogarithmic ? ', log scale' : ''}` };
}

/** The same client group, endpoint or component in another variant of the design. */
export interface Counterpart {
  readonly title: string;
  readonly bins: TimeBins;
  readonly subject: Subject;
}

const VARIANT_TONES = ['purple', 'teal', 'pink'] as const;

/** Styles a series of the variant with this index. */
export const variantLine = (
  { name, values }: NamedSeries,
  { title, bins }: Omit<Counterpart, 'subject'>,
  index: number,
): Line => ({
  name: `${name} (${title})`,
  values,
  bins,
  tone: VARIANT_TONES[index % VARIANT_TONES.length] as Line['tone'],
  shape: index < VARIANT_TONES.length ? 'solid' : 'dotted',
});

/** Refers to a chart of a component or a client group. Without a subject, it is a chart of the clients that are shown. */
export interface ChartReference {
  readonly title: string;
  readonly subject: string | undefined;
  /** The chart has only the clients' requests to this endpoint, if they name it. */
  readonly endpoint?: string | undefined;
}

/** The chart that comes before those of the clients. */
export type FirstChart = Panel | ChartReference;

/** Moves a panel to the front or adds it there. An added one takes the space of an error chart without errors. */
export function withFirst(panels: readonly Panel[], first: Panel | undefined): readonly Panel[] {
  if (first === undefined) return panels;
  const rest = panels.filter((panel) => panel !== first);
  return [first, ...rest.filter(({ unit, lines }) => panels.includes(first) || unit !== 'share' || highest(lines) > 0)];
}

/** Adds to a panel its first line as each of the other variants has it. */
export function overlaid(panel: Panel, others: readonly Counterpart[]): Panel {
  const added = others.flatMap(({ title, bins, subject }, i): Line[] => {
    const same = panelsOf(subject).find((one) => one.title === panel.title);
    const line = same?.lines.find(({ name }) => name === panel.lines[0]?.name);
    return line === undefined ? [] : [variantLine(line, { title, bins }, i)];
  });
  if (added.length === 0 || panel.isByInstance) return panel;
  const { unit, axis, slos } = panel;
  const lines = [...panel.lines, ...added];
  if (unit === 'duration') return { ...panel, lines, ...latencyScale(lines, slos) };
  return { ...panel, lines, axis: linearAxis(Math.max(highest(lines), ...axis.ticks), unit) };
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
