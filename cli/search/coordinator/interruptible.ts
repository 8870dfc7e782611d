/** Handles the signals that interrupt a search. */
import { ExitCode } from '../../host/exit-codes.ts';
import type { Terminal } from '../../host/terminal.ts';
import type { InProgress } from './progress.ts';

export interface Interruptible extends InProgress {
  readonly interrupted: boolean;
  /** Stops the work as soon as possible and keeps the findings so far. */
  interrupt(): void;
}

/** The signals for Ctrl-C, for termination by a CI system or `timeout`, and for a closed terminal. */
export const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Signals this close together count as one: `timeout`, npm and shells signal both the process and its group. */
const SAME_MS = 500;

/**
 * Makes the first signal stop the search and keep its findings, and the second exit immediately. `superseded` stops it too.
 * Returns the function that restores the default.
 */
export function handleSignals(search: Interruptible, terminal: Terminal, superseded?: AbortSignal): () => void {
  if (superseded?.aborted) search.interrupt();
  superseded?.addEventListener('abort', () => search.interrupt());
  let first: number | undefined;
  const interrupt = (): void => {
    const now = performance.now();
    first ??= now;
    if (search.interrupted) {
      if (now - first > SAME_MS) process.exit(ExitCode.interrupted);
      return;
    }
    terminal.err('interrupted: saving the findings so far; press Ctrl-C again to exit immediately');
    search.interrupt();
  };
  for (const signal of SIGNALS) process.on(signal, interrupt);
  return () => {
    for (const signal of SIGNALS) process.off(signal, interrupt);
  };
}

/** Resolves when the first of these signals arrives. */
export const untilSignal = (): Promise<void> =>
  new Promise((done) => {
    const stop = (signal: NodeJS.Signals): void => {
      setTimeout(() => process.off(signal, stop), SAME_MS).unref();
      done();
    };
    for (const signal of SIGNALS) process.on(signal, stop);
  });
