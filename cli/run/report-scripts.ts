/** The scripts for the pages of many scenarios, made while earlier ones run: all at once would keep the first of them waiting. */
import type { LoadedScenario } from '../load/load-scenario.ts';
import { withPageEngines } from '../html/engine.ts';

/** So many have theirs before the first one runs. The others' are made in one go: in portions of this size they take twice as long. */
const FIRST = 16;

/** For the ith scenario: itself, with the script for its page. Those after the first ones are begun when one of these is there. */
export function enginesAhead(loaded: readonly LoadedScenario[]): (i: number) => Promise<LoadedScenario> {
  const make = (part: readonly LoadedScenario[]): (() => Promise<readonly LoadedScenario[]>) => {
    let made: Promise<readonly LoadedScenario[]> | undefined;
    return () => {
      if (made !== undefined) return made;
      made = withPageEngines(part);
      // Told to whoever asks for one of them.
      made.catch(() => undefined);
      return made;
    };
  };
  const [first, others] = [make(loaded.slice(0, FIRST)), make(loaded.slice(FIRST))];
  return async (i) => {
    const equipped = await first();
    const later = loaded.length > FIRST ? others() : undefined;
    return (i < FIRST ? equipped[i] : (await later)?.[i - FIRST]) as LoadedScenario;
  };
}
