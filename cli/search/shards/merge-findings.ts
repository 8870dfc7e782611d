/**
 * Merges the findings of shards into those that an unsharded search would report. A coordinator processes all failures in
 * schedule order and reuses the shards' investigations. It also wants those that no shard has made.
 */
import { availableParallelism } from 'node:os';
import { profileNamed } from '../../../sim/index.ts';
import { Coordinator } from '../../../sim/search/coordinator.ts';
import { strategyOf } from '../../../sim/search/results/summary.ts';
import { MixedSearch } from '../../../sim/search/strategies/mixed-search.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import { knownSetting, settingOf } from '../base/search-task.ts';
import { Investigations, type Search } from '../coordinator/investigations.ts';
import { SearchPool } from '../coordinator/search-pool.ts';
import type { SearchFile } from '../../../harness/search/search-file.ts';
import { failuresIn, type ShardRecord } from '../../../harness/search/shard-record.ts';
import { compareRun } from './shard-code.ts';

/** The wall-clock timeout of one run, in milliseconds. */
const LIMIT_MS = 60_000;

type Investigator = Pick<Search, 'workers' | 'mixed'> & Pick<SearchPool, 'end'>;

/** Returns the workers that can repeat the runs of a search. They start on first use. */
export function investigatorFor(one: LoadedScenario, file: SearchFile): Investigator {
  const common = { seed: file.seed, params: file.params, strategy: strategyOf(file) };
  const profiles = file.profile.split('+');
  const setting = settingOf(one, {
    ...common,
    profiles,
    sequences: file.record?.sequences,
    ...knownSetting(file.known),
  });
  const pool = new SearchPool(setting, availableParallelism());
  const investigate: SearchPool['investigate'] = async (request, timeout) => {
    const answer = await pool.investigate(request, timeout);
    compareRun(file, answer.uses);
    return answer;
  };
  const mixed = new MixedSearch(one.scenario, { ...common, profiles: profiles.map((name) => profileNamed(name)) });
  return { workers: { size: pool.size, investigate }, mixed, end: () => pool.end() };
}

/** Returns the coordinator of the whole search, or undefined if a failure needs an investigator and there is none. */
export async function mergeFindings(
  file: SearchFile,
  record: ShardRecord,
  investigator?: Investigator,
): Promise<Coordinator | undefined> {
  const coordinator = new Coordinator({ ...record, nodes: [], count: 0, minimised: record.minimiseRuns > 0 });
  // A search that was cut short keeps one example per check, and only counts the others.
  if (file.unexamined > 0 || file.parts.some(({ interrupted }) => interrupted)) coordinator.findings.expedite();
  coordinator.restore(file, failuresIn(record), record.examined);
  if (investigator === undefined) return coordinator.wanted(1).length === 0 ? coordinator : undefined;
  const plan = { ...record, limit: LIMIT_MS };
  const investigations = new Investigations({
    ...investigator,
    plan,
    coordinator,
    isAborted: false,
    timeout: LIMIT_MS,
  });
  for (let work = investigations.start(); work.length > 0; work = investigations.start()) await Promise.all(work);
  return coordinator;
}
