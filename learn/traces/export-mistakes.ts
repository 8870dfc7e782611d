/** Recognises recordings that can be read, but that their exporter probably wrote wrongly. */
import type { Span } from '../base/span.ts';
import { medianOf } from '../base/collections.ts';
import { durationOf } from './request.ts';

/** The years 2001 to 2096, in µs since 1970. */
const DATES = { from: 1e15, to: 4e15 };
/** Each unit has its length in µs, and the longest typical span that it would show if it were read as µs. */
const UNITS = [
  ['seconds', 1e6, 10],
  ['milliseconds', 1e3, 1_000],
  ['nanoseconds', 1e-3, Infinity],
] as const;
/** Hardly any server handles a request in this many µs. */
const TOO_FAST = 20;

function unitMistake(spans: readonly Span[]): readonly string[] {
  const start = medianOf(spans.map((span) => span.start));
  const duration = medianOf(spans.map(durationOf));
  const [unit] =
    UNITS.find(([, us, most]) => start * us >= DATES.from && start * us < DATES.to && duration < most) ?? [];
  const effect = 'If so, all rates and times are wrong: correct the export.';
  if (unit !== undefined)
    return [`The timestamps are no recent dates, and are probably ${unit} that were read as microseconds. ${effect}`];
  const served = spans.filter(({ kind }) => kind === 'server').map(durationOf);
  if (served.length === 0 || medianOf(served) >= TOO_FAST) return [];
  return [
    `Most requests took under ${TOO_FAST} microseconds, so the durations are probably in a larger unit. ${effect}`,
  ];
}

function parentMistake(spans: readonly Span[], traces: number): readonly string[] {
  if (spans.some(({ parent, link }) => parent !== undefined || link !== undefined)) return [];
  const has = (kind: Span['kind']): boolean => spans.some((span) => span.kind === kind);
  if (traces === spans.length && !(has('client') && has('server'))) return [];
  return [
    'No span has a parent id, so calls cannot be matched to their callees, and the components of this design are probably wrong. Export the parent span ids, and check that the services propagate the trace context.',
  ];
}

/** Returns a warning for each probable mistake. */
export const exportMistakes = (spans: readonly Span[], traces: number): readonly string[] => [
  ...unitMistake(spans),
  ...parentMistake(spans, traces),
];
