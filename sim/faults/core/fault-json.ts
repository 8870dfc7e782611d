/**
 * Converts faults to JSON. Durations become exact strings, so that files are readable and parse back to the same fault.
 */
import { durationText } from '../../base/time.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import type { FaultStep } from '../kinds/step.ts';
import type { Fault } from './fault.ts';
import { stepJson } from './fault-step.ts';

/** Formats a signed duration exactly: `-250ms`. */
export const shiftText = (by: number): string => (by < 0 ? `-${durationText(-by)}` : durationText(by));

/** The fields of a distribution that are not durations. */
const PLAIN: ReadonlySet<string> = new Set(['alpha', 'sigma', 'k', 'weight']);

const partJson = (value: unknown): unknown =>
  typeof value === 'number'
    ? durationText(value)
    : typeof value === 'object'
      ? distributionJson(value as DistributionSpec)
      : value;

/** Converts a distribution to JSON, with its durations as strings. */
export function distributionJson(spec: DistributionSpec): Record<string, unknown> {
  const json: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(spec) as [string, unknown][]) {
    if (key === 'points') json[key] = (value as [number, unknown][]).map(([quantile, at]) => [quantile, partJson(at)]);
    else if (key === 'parts') {
      json[key] = (value as { weight: number; of: unknown }[]).map(({ weight, of }) => ({ weight, of: partJson(of) }));
    } else json[key] = PLAIN.has(key) ? value : partJson(value);
  }
  return json;
}

/** The fields of a fault that are durations. */
const DURATIONS: ReadonlySet<string> = new Set([
  'at',
  'for',
  'every',
  'down',
  'up',
  'window',
  'stagger',
  'busy',
  'quiet',
  'diesAfter',
  'grace',
]);

/** Converts one fault to plain JSON. */
export function faultJson(fault: Fault): Record<string, unknown> {
  const json: Record<string, unknown> = {};
  for (const key in fault) {
    const value: unknown = fault[key as keyof Fault];
    if (value === undefined || (key === 'at' && fault.after !== undefined)) continue;
    if (DURATIONS.has(key)) json[key] = durationText(value as number);
    else if (key === 'after' || key === 'until') json[key] = stepJson(value as FaultStep);
    else if (key === 'by') json[key] = shiftText(value as number);
    else if (key === 'delay' || key === 'extra') {
      const spec = value as DistributionSpec;
      json[key] = spec.kind === 'constant' ? partJson(spec.value) : distributionJson(spec);
    } else json[key] = value;
  }
  return json;
}
