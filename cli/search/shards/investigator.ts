/** Reproduces and shrinks the failures of a search that ran elsewhere. */
import { availableParallelism } from 'node:os';
import { profileNamed, type Finding } from '../../../sim/index.ts';
import type { Examined, Wanted } from '../../../sim/search/results/findings.ts';
import { MixedSearch } from '../../../sim/search/strategies/mixed-search.ts';
import { strategyOf } from '../../../sim/search/results/summary.ts';
import type { LoadedScenario } from '../../load/load-scenario.ts';
import { notMinimised, unshrunkFinding } from '../coordinator/lost-schedule.ts';
import type { SearchFile } from '../files/search-file.ts';
import { SearchPool } from '../coordinator/search-pool.ts';
import { knownSetting, type ScheduleJson } from '../base/search-task.ts';
import { compareRun } from './shard-code.ts';
import type { ShardRecord } from '../files/shard-record.ts';
import { LostWorker } from '../../host/watchdog.ts';

export interface InvestigatorOptions {
  readonly one: LoadedScenario;
  readonly search: SearchFile;
  readonly budget: Pick<ShardRecord, 'minimiseRuns' | 'futures' | 'sequences'>;
  /** The wall-clock timeout of one run, in milliseconds. */
  readonly limit: number;
}

/** Investigates failures. Its workers start on first use. */
export class Investigator {
  /** The number of failures investigated. */
  count = 0;
  private readonly options: InvestigatorOptions;
  private pool: SearchPool | undefined;

  constructor(options: InvestigatorOptions) {
    this.options = options;
  }

  async lookInto(wanted: Wanted, schedule: ScheduleJson | undefined, isLast = false): Promise<Examined> {
    const { budget, limit } = this.options;
    const { minimiseRuns, futures } = isLast ? { minimiseRuns: 0, futures: 0 } : budget;
    this.pool ??= this.begin();
    if (!isLast) this.count++;
    try {
      const {
        uses,
        warnings: _,
        ...answer
      } = await this.pool.investigate({ ...wanted, schedule, minimiseRuns, futures }, () => limit);
      compareRun(this.options.search, uses);
      return { ...wanted, ...(isLast && budget.minimiseRuns > 0 ? notMinimised(answer) : answer) };
    } catch (error) {
      if (!(error instanceof LostWorker)) throw error;
      return isLast
        ? { ...wanted, finding: this.drawn(wanted, error), runs: 0 }
        : this.lookInto(wanted, schedule, true);
    }
  }

  async end(): Promise<void> {
    await this.pool?.end();
  }

  private begin(): SearchPool {
    const { scenario, bundle, file } = this.options.one;
    const { seed, params } = this.options.search;
    const source = bundle === undefined || file === undefined ? {} : { source: { bundle, file } };
    const stop = new SharedArrayBuffer(4);
    const strategy = strategyOf(this.options.search);
    const { sequences } = this.options.budget;
    const setting = {
      scenario: scenario.name,
      ...source,
      seed,
      params,
      profiles: this.profiles,
      strategy,
      sequences,
      ...knownSetting(this.options.search.known),
      stop,
    };
    return new SearchPool(setting, availableParallelism());
  }

  private get profiles(): readonly string[] {
    return this.options.search.profile.split('+');
  }

  private drawn(wanted: Wanted, lost: LostWorker): Finding {
    const { one, search } = this.options;
    const { seed, params } = search;
    const profiles = this.profiles.map((name) => profileNamed(name));
    const mixed = new MixedSearch(one.scenario, { seed, params, profiles, strategy: strategyOf(search) });
    return unshrunkFinding(mixed.spaceAt(wanted.index), wanted, lost);
  }
}
