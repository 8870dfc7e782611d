/**
 * Merges the findings of shards into those that an unsharded search would report. It processes all failures in schedule
 * order and reuses the shards' investigations. It also investigates the failures that an unsharded search would have
 * investigated but no shard did.
 */
import { Findings, wantedKey, type Examined, type Wanted } from '../../../sim/search/results/findings.ts';
import type { ScheduleJson } from '../base/search-task.ts';
import type { SearchFile } from '../files/search-file.ts';
import { failuresIn, type ShardRecord } from '../files/shard-record.ts';

export type MergedFindings = Pick<SearchFile, 'findings' | 'notReproduced' | 'extraRuns' | 'unexamined'>;

export interface MergeFindingsOptions {
  /** Whether the search stopped early. If so, it keeps one example per check and only counts the others. */
  readonly wasEnded: boolean;
  /** Investigates a failure. It is absent if the scenario is not available. */
  readonly lookInto?: ((wanted: Wanted, schedule: ScheduleJson | undefined) => Promise<Examined>) | undefined;
}

/** The number of failures to investigate concurrently. */
const AT_ONCE = 4;

/** Returns undefined if a failure needs to be investigated and `lookInto` is absent. */
export async function mergeFindings(
  record: ShardRecord,
  { wasEnded, lookInto }: MergeFindingsOptions,
): Promise<MergedFindings | undefined> {
  const findings = new Findings({ nodes: [], minimised: record.minimiseRuns > 0, objectives: record.objectives });
  if (wasEnded) findings.expedite();
  for (const failed of failuresIn(record)) findings.addFailed(failed);
  findings.close();
  const known = new Map(record.examined.map((examined) => [wantedKey(examined), examined]));
  for (;;) {
    const wanted = findings.wanted(AT_ONCE, false);
    if (wanted.length === 0) break;
    const answers = await Promise.all(
      wanted.map((each) => known.get(wantedKey(each)) ?? lookInto?.(each, findings.scheduleOf(each))),
    );
    for (const [i, answer] of answers.entries()) {
      if (answer === undefined) return undefined;
      findings.answer(wanted[i] as Wanted, answer);
    }
  }
  const { found, notReproduced, runs, unexamined } = findings;
  return { findings: found, notReproduced, extraRuns: runs, unexamined };
}
