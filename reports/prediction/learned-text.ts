/** Describes a recording, and the values that it leaves open. */
import { printable } from '../../explain/base/printable.ts';
import type { Prediction } from '../../learn/predict/prediction.ts';
import { counted, length } from '../../explain/base/quantity.ts';
import { isCount } from './cells.ts';

interface Span {
  readonly trace: string;
  readonly service: string;
  readonly start: number;
  readonly end: number;
}

/** Returns `12,000 spans in 4,230 traces of 3 services, over 90 s`. */
export function recordingText(spans: readonly Span[]): string {
  const traces = new Set<string>();
  const services = new Set<string>();
  let from = Infinity;
  let to = 0;
  for (const { trace, service, start, end } of spans) {
    traces.add(trace);
    services.add(service);
    from = Math.min(from, start);
    to = Math.max(to, end);
  }
  const counts = `${counted(spans.length, 'span')} in ${counted(traces.size, 'trace')} of ${counted(services.size, 'service')}`;
  return `${counts}, over ${length(Math.round(Math.max(0, to - from)))}`;
}

/** Lists the uncertain counts. Times are only counted, because every measured time has a margin of error. */
export function undeterminedText(uncertain: Prediction['uncertain']): string {
  const counts = uncertain.filter(isCount);
  const times = uncertain.length - counts.length;
  return [
    'The recording does not determine:',
    ...counts.map(
      ({ param, value, pessimistic, optimistic }) =>
        `  ${printable(param)}: ${value} (${pessimistic} to ${optimistic})`,
    ),
    ...(times === 0 ? [] : [`  the exact value of ${counted(times, 'time')}, marked ± in the design`]),
  ].join('\n');
}
