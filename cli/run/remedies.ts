/** `orrery run --remedies`: runs the trials of a remedy search on threads. */
import { findRemedies } from '../../design/remedies/find-remedies.ts';
import { counted } from '../../explain/base/quantity.ts';
import type { Remedies, RunResult } from '../../sim/internal.ts';
import type { Terminal } from '../host/terminal.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { readDesign } from '../load/yaml-designs.ts';
import type { RunPlan } from './run-one.ts';
import { withThreads } from './run-threads.ts';

/** Without a terminal, progress is a line at this interval, in milliseconds. */
const QUIET_MS = 10_000;

export async function remediesFor(
  one: LoadedScenario,
  { seed, params }: RunResult,
  { faults, limit }: Pick<RunPlan, 'faults' | 'limit'>,
  jobs: number,
  { live, err }: Terminal,
): Promise<Remedies> {
  const search = findRemedies(await readDesign(one.file as string), { seed, params, faults });
  let shownAt = performance.now();
  const show = ({ remedies, tried, runs }: Remedies, done: number): void => {
    const text = `remedies: ${counted(runs + done, 'run')}, ${counted(tried.length, 'change')} tried, ${remedies.length} confirmed`;
    if (live !== undefined) return live(text);
    if (performance.now() - shownAt < QUIET_MS) return;
    shownAt = performance.now();
    err(text);
  };
  return withThreads(jobs, live, async (onThread) => {
    let step = search.next([]);
    while (step.done !== true) {
      const { trials, soFar } = step.value;
      let done = 0;
      const measured = trials.map((trial) =>
        onThread('remedy', one, { trial, limit }).finally(() => show(soFar, ++done)),
      );
      step = search.next(await Promise.all(measured));
    }
    return step.value;
  });
}
