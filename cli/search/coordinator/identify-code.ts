/** Identifies the code of a search on this machine. Only a run shows which files and servers its programs use. */
import { readsFiles } from '../../load/data-files.ts';
import { usesAsyncNodes } from '../../load/entry-points.ts';
import { type LoadedScenario, hasPrograms } from '../../../harness/load/loaded-scenario.ts';
import { codeOf } from '../base/code-digest.ts';
import type { Code } from '../../../harness/search/shard-record.ts';
import { SearchPool } from './search-pool.ts';
import { settingOf, type SearchSetting } from '../base/search-task.ts';
import { LostWorker } from '../../../harness/threads/watchdog.ts';

const LEAST_LIMIT_MS = 60_000;

/**
 * `limit` is the search's timeout for one run, in milliseconds. The run takes a new thread, because a thread caches the
 * files that it has read.
 * @throws Exit if the scenario cannot be built on this machine.
 */
export async function identifyCode(
  one: LoadedScenario,
  { seed, params }: Pick<SearchSetting, 'seed' | 'params'>,
  limit = 0,
): Promise<Code> {
  const { bundle } = one;
  const code = codeOf(one);
  if (bundle === undefined || !(hasPrograms(bundle) || readsFiles(bundle) || usesAsyncNodes(bundle)))
    return { ...code, baseline: {} };
  const pool = new SearchPool(settingOf(one, { seed, params }), 1);
  try {
    const { uses = {} } = await pool.baseline(() => Math.max(limit, LEAST_LIMIT_MS));
    return { ...code, baseline: uses };
  } catch (error) {
    if (error instanceof LostWorker) return code;
    throw error;
  } finally {
    await pool.end();
  }
}
