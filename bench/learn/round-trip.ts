/** Runs a generated design, learns it back from its OTLP export, and compares the two under more load. */
import { clientNodeOf, run, s, type Operation, type RunResult } from '../../sim/index.ts';
import type { Design } from '../../design/core/design.ts';
import { scenarioOf, uncertainFields } from '../../design/index.ts';
import { parseDesign } from '../../design/parse.ts';
import type { Span } from '../../learn/base/span.ts';
import { ascending, mean, quantile, variance } from '../../learn/base/statistics.ts';
import { relativeWait } from '../../learn/fit/replay.ts';
import { learnDesign } from '../../learn/index.ts';
import { SpanReader } from '../../learn/read/index.ts';
import { otlpParts } from '../../reports/exports/otlp-spans.ts';
import { runWithSpans } from '../../sim/index.ts';
import { generateDesign, RATE, type Station } from './generator.ts';

const LOADS = [1, 1.5, 2];
const TOLERANCE = 0.1;
const MAX_UTILISATION = 0.8;
/** A range of cores matters if requests would wait for this fraction of their time at its low end. */
const NOTICEABLE_WAIT = 0.05;
/** Runs are repeated until a difference is clearly inside the tolerance, or has this standard error. */
const PRECISION = 0.02;
const MIN_RUNS = 4;
const MAX_RUNS = 200;
const RUN_REQUESTS = 2_500;

/** The learned latency relative to the original, as a fraction, and its standard error. */
export interface Difference {
  readonly value: number;
  readonly error: number;
}

export type Comparison = { readonly load: number; readonly utilisation: number } & (
  | { readonly outcome: 'too busy' | 'undetermined' }
  | { readonly outcome: 'within' | 'outside'; readonly p50: Difference; readonly p95: Difference }
);

export interface RoundTrip {
  readonly original: string;
  readonly learned: string;
  /** For each component, whether the learned range has its true cores. */
  readonly covered: readonly boolean[];
  readonly comparisons: readonly Comparison[];
}

function parsed(text: string): Design {
  const { design, problems } = parseDesign(text, 'generated');
  if (problems.length > 0) throw new Error(`${JSON.stringify(problems)}\n${text}`);
  return design;
}

/** Multiplies the rate of every client group, and runs for long enough to send about this many requests. */
function atLoad(text: string, load: number, requests: number): Design {
  const seconds = Math.ceil(requests / RATE / load);
  const design = parsed(text.replaceAll(/rate: ([\d.]+)\/s/g, (_, rate: string) => `rate: ${Number(rate) * load}/s`));
  const components = design.components.map((part) =>
    part.is === 'clients' ? { ...part, values: { ...part.values, until: s(seconds) } } : part,
  );
  return { ...design, components, run: s(seconds + 5) };
}

export const recordRun = (text: string, requests: number, seed = 'recording'): RunResult =>
  runWithSpans(scenarioOf(atLoad(text, 1, requests)), { seed });

export function readSpans(chunks: Iterable<string>): Span[] {
  const reader = new SpanReader('recording.json');
  for (const chunk of chunks) reader.add(chunk);
  return reader.end().spans;
}

/** Returns the requests of a run's client groups. Queues and workers record operations too. */
function requestsOf({ components }: Design, { operations }: RunResult): Operation[] {
  const clients = new Set(components.filter(({ is }) => is === 'clients').map(({ name }) => name));
  return operations.filter((one) => clients.has(clientNodeOf(one)));
}

function percentilesOf(design: Design, seed: string): [p50: number, p95: number] {
  const answered = requestsOf(design, run(scenarioOf(design), { seed })).filter(({ outcome }) => outcome === 'ok');
  const sorted = ascending(answered.map(({ invokedAt, completedAt }) => completedAt - invokedAt));
  return [quantile(sorted, 0.5), quantile(sorted, 0.95)];
}

function compare(original: Design, learned: Design): [p50: Difference, p95: Difference] {
  const runs: { before: number[]; after: number[] }[] = [];
  const differenceOf = (i: number): Difference => {
    const before = mean(runs.map((one) => one.before[i] as number));
    const changes = runs.map((one) => ((one.after[i] as number) - (one.before[i] as number)) / before);
    return { value: mean(changes), error: Math.sqrt(variance(changes) / runs.length) };
  };
  const isSettled = ({ value, error }: Difference): boolean =>
    Math.abs(Math.abs(value) - TOLERANCE) > 3 * error || (runs.length >= 8 && error < PRECISION);
  while (runs.length < MIN_RUNS || (runs.length < MAX_RUNS && ![0, 1].map(differenceOf).every(isSettled))) {
    const seed = `run ${runs.length}`;
    runs.push({ before: percentilesOf(original, seed), after: percentilesOf(learned, seed) });
  }
  return [differenceOf(0), differenceOf(1)];
}

/** Returns the lowest and highest concurrency that the learned design states for a component. */
function rangeOf(learned: Design, { name }: Station): [low: number, high: number] {
  const part = learned.components.find((one) => one.name === name);
  if (part === undefined) throw new Error(`The learned design has no component ${name}.`);
  const key = part.is === 'workers' ? 'concurrency' : 'cores';
  const range = uncertainFields(learned).find(({ param }) => param === `${name}.${key}`);
  const value = Number(part.values[key] ?? part.values['at once'] ?? 1);
  return range === undefined ? [value, value] : [Number(range.pessimistic), Number(range.optimistic) || Infinity];
}

export function roundTrip(seed: string, requests: number, loads = LOADS, recordingSeed?: string): RoundTrip {
  const { text: original, stations } = generateDesign(seed);
  const result = recordRun(original, requests, recordingSeed);
  const sent = requestsOf(parsed(original), result).map(({ invokedAt }) => invokedAt);
  // The recorded rate differs from the design's by chance, and loads are multiples of the recorded one.
  const recorded = (s(1) * (sent.length - 1)) / ((sent.at(-1) as number) - (sent[0] as number)) / RATE;
  const { text: learned } = learnDesign(readSpans(otlpParts(result, {})), { source: seed });
  const design = parsed(learned);
  const ranges = stations.map((station) => ({ ...station, range: rangeOf(design, station) }));
  const comparisons = loads.map((load): Comparison => {
    const utilisation = load * Math.max(...stations.map((one) => one.utilisation));
    if (utilisation >= MAX_UTILISATION) return { load, utilisation, outcome: 'too busy' };
    if (
      ranges.some(({ range: [low, high], atWork }) => low < high && relativeWait(low, load * atWork) > NOTICEABLE_WAIT)
    )
      return { load, utilisation, outcome: 'undetermined' };
    const [p50, p95] = compare(atLoad(original, load * recorded, RUN_REQUESTS), atLoad(learned, load, RUN_REQUESTS));
    const isWithin = [p50, p95].every(({ value }) => Math.abs(value) <= TOLERANCE);
    return { load, utilisation, outcome: isWithin ? 'within' : 'outside', p50, p95 };
  });
  const covered = ranges.map(({ cores, range: [low, high] }) => low <= cores && cores <= high);
  return { original, learned, covered, comparisons };
}
