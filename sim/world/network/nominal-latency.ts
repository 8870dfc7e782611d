/** Links without jitter: every message has the mean latency. This shows whether a failure depends on latency noise. */
import { NEVER } from '../../base/time.ts';
import { constant } from '../../random/distribution.ts';
import { compile, type Sampler } from '../../random/sampler.ts';
import type { LinkSettings } from './link.ts';

/** Returns a constant sampler for the rounded mean, or for the median if the mean is infinite. */
function nominal(latency: Sampler): Sampler {
  const { mean } = latency;
  const typical = mean < NEVER ? Math.round(mean) : latency.sample({ next: () => 0.5 });
  return compile(constant(typical));
}

/**
 * Returns a memoised function that fixes a link's latency at its mean. Loss, duplication and reordering are unchanged.
 */
export function nominalLatencies(): (law: LinkSettings) => LinkSettings {
  const known = new Map<LinkSettings, LinkSettings>();
  return (law) => {
    let flat = known.get(law);
    if (flat === undefined) known.set(law, (flat = { ...law, latency: nominal(law.latency) }));
    return flat;
  };
}
