/** Warns when autocorrelation makes confidence intervals too narrow. */
import type { Replicated } from '../../sim/experiment/replications.ts';

/** Returns the warning, or undefined if none is needed. `names` labels the entries of `measured`. */
export function narrowIntervalWarning(measured: readonly Replicated[], names: readonly string[]): string | undefined {
  const narrow = names.filter((_, i) => measured[i]?.narrow === true);
  if (narrow.length === 0) return undefined;
  const which = narrow.length === names.length ? 'The runs' : `The runs of ${narrow.join(', ')}`;
  return `${which} are too short for their load: latency is correlated across the run, so the confidence intervals are too narrow. Increase the duration.`;
}
