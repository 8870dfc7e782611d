/**
 * Releases a version one region at a time, with a *bake* time after each. A problem that takes time to appear, such as
 * a leak or a nightly job, then affects only one region. A rollback applies to all regions at once.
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
import { requestCounter, withAnalysis } from './background-analysis.ts';

export interface RegionByRegionOptions {
  /** The rollout's servers grouped by region, in release order. */
  readonly regions: readonly (readonly VersionedRef[])[];
  /**
   * The strategy to use within each region.
   * @defaultValue `rolling()`
   */
  readonly each?: RolloutStrategy;
  /**
   * How long each region runs the version before the next region starts or the release ends.
   * @defaultValue `'1h'`
   */
  readonly bake?: Duration;
  /**
   * The analysis of responses across all regions that run the new version.
   * @defaultValue No analysis.
   */
  readonly analysis?: CanaryAnalysisOptions;
}

const OPTIONS: OptionFields<RegionByRegionOptions> = {
  regions: 'a list of lists of servers',
  each: true,
  bake: true,
  analysis: true,
};

/**
 * Creates a deployment strategy that releases to one region at a time, with a bake time after each.
 * @throws ConfigError if an option is invalid.
 */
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
        throw new ConfigError(
          'regionByRegion.regions',
          placed,
          `the ${servers} servers of the rollout, without duplicates`,
        );
      for (const region of regions) each.fits(region.length, region.length);
    },
    release: (release) => withAnalysis(release.fleet, analysis, requestCounter(release), oneAfterTheOther(release)),
    *takeBack(release) {
      yield* release.fleet.ctx.all(parts(release).map((region) => each.takeBack(region)));
    },
  };
}
