/**
 * Bundles the report scripts of many scenarios while earlier ones run. Bundling all of them first would delay the first
 * result.
 */
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { withPageEngines } from '../html/engine.ts';

/**
 * The number of scripts bundled before the first run. The rest are bundled together, because batches of this size take
 * twice as long.
 */
const FIRST = 16;

/**
 * Returns a function that gives the ith scenario with its report script. The second batch starts when the first is
 * ready.
 */
export function prefetchReportScripts(loaded: readonly LoadedScenario[]): (i: number) => Promise<LoadedScenario> {
  const make = (part: readonly LoadedScenario[]): (() => Promise<readonly LoadedScenario[]>) => {
    let made: Promise<readonly LoadedScenario[]> | undefined;
    return () => {
      if (made !== undefined) return made;
      made = withPageEngines(part);
      // A failure is reported to the caller that awaits this batch.
      made.catch(() => undefined);
      return made;
    };
  };
  const first = make(loaded.slice(0, FIRST));
  const others = make(loaded.slice(FIRST));
  return async (i) => {
    const withEngine = await first();
    const later = loaded.length > FIRST ? others() : undefined;
    return (i < FIRST ? withEngine[i] : (await later)?.[i - FIRST]) as LoadedScenario;
  };
}
