/** The progress of `orrery run` on stderr: a live status line on a terminal, and otherwise a line every ten seconds. */
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import type { Terminal } from '../host/terminal.ts';

const QUIET_MS = 10_000;

export interface RunProgress {
  /** Shows that `done` scenarios have been reported. */
  show(done: number): void;
  /** Clears the status line before other output. */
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
