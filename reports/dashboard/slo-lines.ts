/** Finds the thresholds of a run's SLO checks that can be drawn as horizontal lines. */
import { latencyLimitOf } from '../../explain/base/latency-limit.ts';
import { typeAndScope } from '../../sim/base/check-type.ts';
import type { Measurement, Verdict } from '../../sim/check/core/verdict.ts';
import { length } from '../../explain/base/quantity.ts';
import type { ChartReference } from './panels.ts';

export interface SloLine {
  readonly chart: 'latency' | 'errors';
  /** A latency in µs, or an error rate from 0 to 1. */
  readonly value: number;
  /** The share of requests that must meet a latency. */
  readonly share?: number;
  readonly label: string;
  readonly isViolated: boolean;
}

/** An SLO line with the client group or component that it applies to. Without a scope it applies to all clients. */
export interface ScopedSlo {
  readonly scope?: string;
  readonly endpoint?: string;
  readonly line: SloLine;
}

const percent = (ratio: number): number => Number((ratio * 100).toPrecision(8));

function lineOf(measured: Measurement): Omit<SloLine, 'isViolated'> | undefined {
  const { metric, threshold } = measured;
  const value = latencyLimitOf(measured);
  if (value !== undefined)
    return { chart: 'latency', value, share: threshold, label: `${percent(threshold)} % within ${length(value)}` };
  if (metric === 'availability')
    return { chart: 'errors', value: 1 - threshold, label: `${percent(threshold)} % available` };
  if (metric === 'error rate') return { chart: 'errors', value: threshold, label: `${percent(threshold)} % errors` };
  return undefined;
}

/** The scopes of a check with several targets have names such as `p99` or `whole run`. */
const PERCENTILE = /^(?:p[\d.]+|whole run)$/;

/**
 * Returns the lines of all verdicts.
 * `names` are the components and nodes. A scope such as the endpoint `api.search` is drawn at its component, and named in
 * the label.
 */
export function slosOf(verdicts: readonly Verdict[], names: ReadonlySet<string>): readonly ScopedSlo[] {
  const ownerOf = (scope: string): string => (names.has(scope) ? scope : scope.replace(/\..*/, ''));
  const linesOf = ({ scopes, measured, status }: Verdict, path: readonly string[]): readonly ScopedSlo[] => {
    if (scopes !== undefined) return scopes.flatMap((inner) => linesOf(inner, [...path, inner.scope]));
    const line = measured === undefined ? undefined : lineOf(measured);
    if (line === undefined) return [];
    const scope = path.map(ownerOf).findLast((owner) => names.has(owner));
    const parts = path.filter((part) => !names.has(part) && !PERCENTILE.test(part));
    const label = [...parts, line.label].join(': ');
    const endpoint = parts.findLast((part) => ownerOf(part) === scope)?.slice(`${scope}.`.length);
    const place = { ...(scope !== undefined && { scope }), ...(endpoint !== undefined && { endpoint }) };
    return [{ ...place, line: { ...line, label, isViolated: status === 'violated' } }];
  };
  return verdicts.flatMap((verdict) => linesOf(verdict, [typeAndScope(verdict).scope ?? []].flat()));
}

export const chartOfSlo = ({ scope, endpoint, line }: ScopedSlo): ChartReference => ({
  title: line.chart === 'errors' ? 'Error rate' : 'Latency',
  subject: scope,
  endpoint,
});

/** Keeps one line for each threshold. It is violated if any of the equal lines is. */
export function mergeSlos(lines: readonly SloLine[]): readonly SloLine[] {
  const merged = new Map<string, SloLine>();
  for (const line of lines) if (merged.get(line.label)?.isViolated !== true) merged.set(line.label, line);
  return [...merged.values()];
}
