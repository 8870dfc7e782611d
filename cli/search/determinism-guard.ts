/**
 * The determinism guard: a sample of the schedules runs again, once in a worker that has run others before and once in a fresh one,
 * and the two are compared event by event.
 */
import type { Divergence } from '../../sim/index.ts';
import type { Repeated } from './double-run.ts';
import type { SearchRun } from './search-run.ts';

/** Schedules in the sample, at most; the last one, which met the most worn worker, is among them. */
const SAMPLE = 5;

export interface DeterminismReport {
  readonly checked: number;
  readonly diverged: readonly { readonly index: number; readonly divergence: Divergence }[];
  /** What of the host the scenario's programs have reached, with the places; absent when there is nothing. */
  readonly reached?: readonly string[];
}

/** Undefined: interrupted before anything was compared. */
export async function checkSample(search: SearchRun): Promise<DeterminismReport | undefined> {
  const { digests } = search;
  const count = Math.min(SAMPLE, digests.length);
  const positions = Array.from({ length: count }, (_, i) => Math.round(((i + 1) * digests.length) / count) - 1);
  const diverged: { index: number; divergence: Divergence }[] = [];
  const reached = new Set<string>();
  let checked = 0;
  for (const position of positions) {
    const index = search.indexOf(position);
    const repeated = await Promise.race([search.workers.repeat(index), search.untilInterrupted]);
    if (repeated === undefined) break;
    checked++;
    const divergence = repeated.divergence ?? compareDigests(digests[position] as string, repeated);
    if (divergence !== undefined) diverged.push({ index, divergence });
    for (const one of repeated.reached ?? []) reached.add(one);
  }
  if (checked === 0) return undefined;
  return { checked, diverged, ...(reached.size === 0 ? {} : { reached: [...reached] }) };
}

/** What the search itself saw of the run, on the fast path, against the fresh worker. */
const compareDigests = (first: string, { digest: second }: Repeated): Divergence | undefined =>
  first === second ? undefined : { kind: 'outcome', part: 'digest', first, second };
