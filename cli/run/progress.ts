/** What `orrery run` says on stderr while it works: a line that is renewed on a terminal, else one every ten seconds. */
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { Terminal } from '../host/terminal.ts';

const QUIET_MS = 10_000;

export interface RunProgress {
  /** So many have been told; the next one is awaited. */
  show(done: number): void;
  /** Makes room for other lines. */
  clear(): void;
}

export function runProgress(loaded: readonly LoadedScenario[], { live, err }: Terminal): RunProgress {
  let last = performance.now();
  return {
    show(done) {
      const next = loaded[done];
      if (next === undefined) return;
      if (live !== undefined) live(`${done} of ${loaded.length} · ${next.scenario.name}`);
      else if (performance.now() - last > QUIET_MS) {
        last = performance.now();
        err(`${done} of ${loaded.length} scenarios`);
      }
    },
    clear: () => live?.(''),
  };
}
