/**
 * Derives hit rates that the recording alone does not give. It may show only a call to a cache and then, in some requests,
 * a call to a store. If the design says that this is cache-aside, the share of the second call is the miss rate.
 */
import { valueOf } from '../../design/core/field.ts';
import { percent } from '../../design/core/value-types.ts';
import { CALL_CACHE } from '../../design/framework/calls.ts';
import { withCacheAside } from '../../design/framework/listed-caches.ts';
import { mean } from '../base/statistics.ts';
import { percentText } from '../output/values.ts';
import { callsFrom, type Learned, type LearnedComponent, type LearnedStep, type Work } from './learned.ts';
import type { Matching } from './matching.ts';

/** A cache has one hit rate, so the miss rates of its callers may differ by at most this. */
const MAX_SPREAD = 0.1;

interface Site {
  readonly work: Work;
  readonly load: LearnedStep;
  readonly missRate: number;
}

/** Returns the site if the first call to the cache is a lookup for the next call, and further ones follow only on a miss. */
function siteOf(caller: LearnedComponent, work: Work, cache: LearnedComponent, matching: Matching): Site | undefined {
  const [lookup, ...fills] = work.calls.filter(({ to }) => to === cache.name) as [LearnedStep, ...LearnedStep[]];
  const load = work.calls[work.calls.indexOf(lookup) + 1];
  const missRate = percent.parse(load?.fields['share']);
  const component = matching.components.get(matching.namesOf(caller.name)[0] ?? '');
  if (load === undefined || missRate === undefined || component === undefined) return undefined;
  const isDesigned = withCacheAside(component, component.calls, matching.components).some(
    (call) => matching.partOf(valueOf(call, CALL_CACHE) ?? '') === cache && matching.reached(call.to, load.to),
  );
  const isPlain = ({ fields }: LearnedStep): boolean =>
    (fields['times'] ?? fields['parallel'] ?? fields['async']) === undefined;
  const isFill = ({ fields }: LearnedStep): boolean =>
    Math.abs((percent.parse(fields['share']) ?? 1) - missRate) <= MAX_SPREAD;
  const fits =
    isDesigned && lookup.fields['share'] === undefined && [lookup, load].every(isPlain) && fills.every(isFill);
  return fits ? { work, load, missRate } : undefined;
}

export function withDesignedCaches(learned: Learned, matching: Matching): Learned {
  const parts = [...learned.parts.values()];
  // A cache serves no writes.
  const written = new Set(parts.flatMap((part) => (part.fields['reads'] === '0%' ? callsFrom(part, learned) : [])));
  const hitRates = new Map<LearnedComponent, string>();
  const calls = new Map<Work, readonly LearnedStep[]>();
  for (const { name, type } of matching.components.values()) {
    const cache = matching.partOf(name);
    if (type.isCache !== true || cache === undefined || cache.fields['hit rate'] !== undefined) continue;
    const found = parts.flatMap((part) =>
      part.works.flatMap((work) =>
        work.calls.some(({ to }) => to === cache.name) ? [siteOf(part, work, cache, matching)] : [],
      ),
    );
    const sites = found.filter((site): site is Site => site !== undefined && !written.has(site.load));
    const rates = sites.map(({ missRate }) => missRate);
    if (sites.length === 0 || sites.length < found.length || Math.max(...rates) - Math.min(...rates) > MAX_SPREAD)
      continue;
    hitRates.set(cache, percentText(1 - mean(rates)));
    for (const { work, load } of sites) {
      const cached = { to: load.to, fields: { ...load.fields, share: undefined, cache: cache.name } };
      const others = (calls.get(work) ?? work.calls).filter(({ to }) => to !== cache.name);
      calls.set(
        work,
        others.map((step) => (step === load ? cached : step)),
      );
    }
  }
  const updated = parts.map((part) => ({
    ...part,
    fields: hitRates.has(part) ? { ...part.fields, 'hit rate': hitRates.get(part) } : part.fields,
    works: part.works.map((work) => ({ ...work, calls: calls.get(work) ?? work.calls })),
  }));
  return { ...learned, parts: new Map(updated.map((part) => [part.name, part])) };
}
