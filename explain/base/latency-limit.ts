import { parseDuration, type Micros } from '../../sim/base/time.ts';

/** Returns the latency limit of a measurement. Results from before 0.6.0 have it only in the name of the metric. */
export function latencyLimitOf({ metric = '', within }: { readonly metric?: string; readonly within?: Micros } = {}):
  | Micros
  | undefined {
  const [, named] = /^requests within ([\d.]+(?:us|ms|s|m))$/.exec(metric) ?? [];
  return within ?? (named === undefined ? undefined : parseDuration(named, 'within'));
}
