/**
 * Releases a version in one region after the other, and lets it *bake* in between: what shows only after a while (a leak, a nightly job) then reaches one region and not all. A
 * bad version is taken back in all regions at once.
 */
import {
  checkOptions,
  ConfigError,
  parseDuration,
  type Duration,
  type Flow,
  type OptionFields,
} from '../../sim/index.ts';
import { canaryAnalysis, type CanaryAnalysisOptions } from './canary-analysis.ts';
import type { VersionedRef } from './fleet.ts';
import { rolling } from './rolling.ts';
import { checkStrategy, type Release, type ReleaseEnd, type RolloutStrategy } from './strategy.ts';
import { answersOf, watching } from './background-analysis.ts';

export interface RegionByRegionOptions {
  /** The rollout's servers by region, in the order in which the regions get the version. */
  readonly regions: readonly (readonly VersionedRef[])[];
  /** How a region gets it. Default `rolling()`. */
  readonly each?: RolloutStrategy;
  /** How long a region runs the version before the next one gets it, and the last one before the release is over. Default 1 h. */
  readonly bake?: Duration;
  /** How answers are judged, of all regions that have the version. Default: nobody looks. */
  readonly analysis?: CanaryAnalysisOptions;
}

const OPTIONS: OptionFields<RegionByRegionOptions> = {
  regions: 'a list of lists of servers',
  each: true,
  bake: true,
  analysis: true,
};

/** Throws ConfigError. */
export function regionByRegion(options: RegionByRegionOptions): RolloutStrategy {
  checkOptions(options, OPTIONS, 'regionByRegion');
  const { regions, each = rolling() } = options;
  checkStrategy(each, 'regionByRegion.each');
  const bake = parseDuration(options.bake ?? '1h', 'regionByRegion.bake');
  const analysis = options.analysis && canaryAnalysis(options.analysis);
  const parts = (release: Release): readonly Release[] =>
    regions.map((servers) => ({ ...release, fleet: release.fleet.of(servers), replicas: servers.length }));
  const oneAfterTheOther = function* (release: Release): Flow<ReleaseEnd> {
    for (const region of parts(release)) {
      const end = yield* each.release(region);
      if (end !== 'done') return end;
      yield* release.fleet.sleep(bake);
    }
    return 'done';
  };
  return {
    name: 'regionByRegion',
    fits(servers, replicas) {
      const placed = new Set(regions.flat().map(({ id }) => id)).size;
      if (placed !== servers || replicas !== servers || placed !== regions.flat().length)
        throw new ConfigError('regionByRegion.regions', placed, `the ${servers} servers of the rollout, each once`);
      for (const region of regions) each.fits(region.length, region.length);
    },
    release: (release) => watching(release.fleet, analysis, answersOf(release), oneAfterTheOther(release)),
    *takeBack(release) {
      yield* release.fleet.ctx.all(parts(release).map((region) => each.takeBack(region)));
    },
  };
}
