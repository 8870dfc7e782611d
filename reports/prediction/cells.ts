/** Formats a prediction as table cells and sentences. The terminal and the HTML report show the same text. */
import type { Cells } from '../experiment/rows.ts';
import type { Metric, Metrics, PredictedRow, Prediction, Range, Saturation } from '../../learn/predict/prediction.ts';
import { counted, length } from '../../explain/base/quantity.ts';
import { busy, number, percent, resourceName } from '../summary/tables.ts';

/** `replayed` shows the design at the recorded load, without ranges. */
export type View = 'predicted' | 'replayed';

export const METRIC_NAMES: Readonly<Record<Metric, string>> = {
  p50Us: 'p50',
  p95Us: 'p95',
  p99Us: 'p99',
  errorRate: 'errors',
  throughputPerSecond: 'throughput',
  backlog: 'backlog',
};

const NONE = '–';
const DISAGREES = '≠';
const TOO_FEW = 'too few requests';
const UNLIMITED = 'no limit';

/** The metrics are estimates, so they have at most three digits. */
const short = (value: number): string => number(Number(value.toPrecision(value < 10 ? 2 : 3)));
export const times = (factor: number): string => `${short(factor)}×`;

/** Returns the unit that suits `value`, and a function that formats a number in it. */
function unitOf(metric: Metric, value: number): readonly [unit: string, digits: (one: number) => string] {
  if (metric === 'errorRate') return [' %', (one) => percent(one, one < 0.01 ? 2 : 1).replace(' %', '')];
  if (metric === 'throughputPerSecond') return ['/s', short];
  if (metric === 'backlog') return ['', short];
  return value < 1_000_000 ? [' ms', (us) => short(us / 1_000)] : [' s', (us) => short(us / 1_000_000)];
}

/** Formats a value, with its range unless that rounds to the value: `27 ms (24–30)`. */
export function metricText(metric: Metric, given: Range | number | undefined): string {
  if (given === undefined) return NONE;
  const { value, low, high } = typeof given === 'number' ? { value: given, low: given, high: given } : given;
  const [unit, digits] = unitOf(metric, value);
  return `${digits(value)}${unit}${digits(low) === digits(high) ? '' : ` (${digits(low)}–${digits(high)})`}`;
}

export const rowName = ({ name, kind }: PredictedRow): string => (kind === 'queue' ? `${name} (queue delay)` : name);

export const shownRows = ({ rows }: Prediction, view: View): readonly PredictedRow[] =>
  rows.filter(({ recorded }) => view === 'predicted' || recorded !== undefined);

/** Each subject has a line for the recording, if there is one, and a line for the simulation. */
export function metricCells(prediction: Prediction, view: View): Cells {
  const shown = shownRows(prediction, view);
  const metrics = (Object.keys(METRIC_NAMES) as Metric[]).filter(
    (metric) => metric !== 'backlog' || shown.some(({ kind }) => kind === 'queue'),
  );
  const rows = shown.flatMap((row) => {
    const line = (label: string, values: Metrics = {}, marked: readonly Metric[] = []): string[] => [
      label,
      ...metrics.map((one) => `${metricText(one, values[one])}${marked.includes(one) ? ` ${DISAGREES}` : ''}`),
    ];
    const predicted = metrics.map((one) =>
      row.tooFewRequests.includes(one) ? TOO_FEW : metricText(one, row.predicted[one]),
    );
    const hasReplay = view === 'replayed' || row.disagrees.length > 0;
    const lines = [
      ...(row.recorded === undefined ? [] : [line('recorded', row.recorded)]),
      ...(hasReplay ? [line('replayed', row.replayed, row.disagrees)] : []),
      ...(view === 'predicted' ? [['predicted', ...predicted]] : []),
    ];
    return lines.map((cells, i) => [i === 0 ? rowName(row) : '', ...cells]);
  });
  return { head: ['name', 'source', ...metrics.map((metric) => METRIC_NAMES[metric])], rows };
}

function limitText({ value, low, high }: Range, unit: string): string {
  if (low === Infinity) return UNLIMITED;
  if (value === Infinity) return `${UNLIMITED} (at least ${short(low)}${unit})`;
  const range = high === Infinity ? `${short(low)} to ${UNLIMITED}` : `${short(low)}–${short(high)}`;
  return `${short(value)}${unit}${short(low) === short(high) && high !== Infinity ? '' : ` (${range})`}`;
}

export const saturationText = ({ load }: Saturation): string => limitText(load, '×');

function utilisationText({ value, low, high }: Range): string {
  const from = Math.round(low * 100);
  const to = Math.round(high * 100);
  return `${busy(value)}${from === to ? '' : ` (${from}–${to})`}`;
}

export const saturationCells = ({ saturation }: Prediction): Cells => ({
  head: ['component', 'resource', 'utilisation', 'saturates at load', 'at rate'],
  rows: saturation.map((one) => [
    one.component,
    resourceName(one.resource),
    utilisationText(one.utilisation),
    saturationText(one),
    limitText(one.ratePerSecond, '/s'),
  ]),
});

/** Names the component that saturates first, and those that could within their ranges. */
function saturationSentence({ saturation }: Prediction): string {
  const [first, ...others] = saturation;
  if (first === undefined) return 'No component uses a limited resource, so none saturates.';
  if (saturation.every(({ load }) => load.high === Infinity)) {
    const earliest = saturation.reduce((a, b) => (b.load.low < a.load.low ? b : a));
    return `No limit is known, but ${earliest.component} may saturate from ${times(earliest.load.low)} the load.`;
  }
  const competitors = others.filter(({ load }) => load.low < first.load.value).map(({ component }) => component);
  const doubt =
    competitors.length === 0 ? '' : ` Within their ranges, these could saturate earlier: ${competitors.join(', ')}.`;
  const at = `${saturationText(first)} the load, or ${limitText(first.ratePerSecond, '/s')}`;
  return `First bottleneck: ${first.component} (${resourceName(first.resource)}), at ${at}.${doubt}`;
}

/** Begins with the load at which the system collapses, because that is below the load at which it saturates. */
export function bottleneckSentence(prediction: Prediction): string {
  const { collapse, load } = prediction;
  const limit = saturationSentence(prediction);
  if (collapse === undefined) return limit;
  const { lowestLoad, isPossible } = collapse;
  const seen = `A retry storm can collapse the system before it saturates. With the estimates, the lowest load at which a run collapsed is ${times(lowestLoad)}.`;
  const possible = `Within the ranges of the uncertain values, a retry storm can collapse the system at ${times(load)} the load.`;
  return [...(lowestLoad < Infinity ? [seen] : []), ...(isPossible && load < lowestLoad ? [possible] : []), limit].join(
    ' ',
  );
}

/** Explains the table of metrics. */
export function legendOf({ replications, durationUs, uncertain, rows }: Prediction, view: View): readonly string[] {
  const runs = `${counted(replications, 'run')} of ${length(durationUs)}`;
  const sources = [
    `chance (${runs})`,
    ...(uncertain.length === 0 ? [] : [`both ends of ${counted(uncertain.length, 'uncertain value')}`]),
    ...(rows.some(({ recorded }) => recorded !== undefined) ? ['the difference between recording and replay'] : []),
  ];
  const list = sources.length === 1 ? sources.join('') : `${sources.slice(0, -1).join(', ')} and ${sources.at(-1)}`;
  const mark = `${DISAGREES} marks a replay at the recorded load that is over 10 % off, and more than chance explains.`;
  const tooFew = `Where there are ${TOO_FEW} for a percentile, record for longer or raise the duration.`;
  return [
    view === 'predicted' ? `Ranges cover ${list}.` : `The replay is the mean of ${runs}.`,
    ...(rows.some(({ disagrees }) => disagrees.length > 0) ? [mark] : []),
    ...(view === 'predicted' && rows.some(({ tooFewRequests }) => tooFewRequests.length > 0) ? [tooFew] : []),
  ];
}

/** Returns whether an uncertain value is a count. The others are distributions, whose texts can be long. */
export const isCount = ({ value }: Prediction['uncertain'][number]): boolean => /^(?:\d+|unlimited)$/.test(value);

/** A margin of a few percent only shows with three digits. */
const meanText = (us: number): string =>
  us < 1_000_000 ? `${Number((us / 1_000).toPrecision(3))} ms` : `${Number((us / 1_000_000).toPrecision(3))} s`;

export const uncertainCells = ({ uncertain }: Prediction): Cells => ({
  head: ['parameter', 'estimate', 'range'],
  rows: uncertain.map((one) =>
    one.meanUs === undefined
      ? [one.param, one.value, `${one.pessimistic} to ${one.optimistic}`]
      : [
          one.param,
          `mean ${meanText(one.meanUs.value)}`,
          `${meanText(one.meanUs.low)} to ${meanText(one.meanUs.high)}`,
        ],
  ),
});
