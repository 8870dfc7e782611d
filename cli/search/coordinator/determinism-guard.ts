/**
 * The determinism check. It reruns a sample of the schedules in a used worker and in a fresh one, and compares the runs
 * event by event.
 */
import type { Divergence } from '../../../sim/index.ts';
import type { Repeated } from '../base/double-run.ts';
import type { DeterminismReport } from '../../../harness/search/search-file.ts';
import { NO_DIGEST, type SearchRun } from './search-run.ts';

/** The maximum sample size. The sample includes the last schedule, which ran in the most heavily used worker. */
const SAMPLE = 5;

/** Returns undefined if no schedule was compared, for example because the search was interrupted. */
export async function checkSample(search: SearchRun): Promise<DeterminismReport | undefined> {
  const { digests } = search;
  const count = Math.min(SAMPLE, digests.length);
  const positions = Array.from({ length: count }, (_, i) => Math.round(((i + 1) * digests.length) / count) - 1);
  const diverged: { index: number; divergence: Divergence }[] = [];
  const reached = new Set<string>();
  let checked = 0;
  for (const position of positions) {
    const index = search.coordinator.indexOf(search.coordinator.tally.schedules - digests.length + position);
    // A repeat has no watchdog, so it would never end.
    if (search.lostIndices.has(index)) continue;
    const repeated = await Promise.race([search.workers.repeat(index), search.untilInterrupted]);
    if (repeated === undefined) break;
    checked++;
    search.coordinator.tally.addRuns(repeated.runs);
    const divergence = repeated.divergence ?? compareDigests(digests[position] as string, repeated);
    if (divergence !== undefined) diverged.push({ index, divergence });
    for (const one of repeated.reached ?? []) reached.add(one);
  }
  if (checked === 0) return undefined;
  return { checked, diverged, ...(reached.size === 0 ? {} : { reached: [...reached] }) };
}

/** Compares the digest of the search's untraced run with that of the fresh worker's run. */
const compareDigests = (first: string, { digest: second }: Repeated): Divergence | undefined =>
  first === second || first === NO_DIGEST ? undefined : { kind: 'outcome', part: 'digest', first, second };
