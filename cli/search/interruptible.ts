/** Work that reports its progress and can be ended from outside. */
import { ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { reportProgress, type InProgress } from './progress.ts';

export interface Interruptible extends InProgress {
  readonly interrupted: boolean;
  /** Ends what is under way as soon as possible; what was found until then is kept. */
  interrupt(): void;
}

/** Ctrl-C; the end that a CI system or `timeout` asks for; a terminal that is closed. */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** `timeout`, npm and shells send one signal twice, to the process and to its group. */
const SAME_MS = 500;

/** The first signal ends the search and keeps what was found; the second one ends everything. */
export async function runToEnd<T>(search: Interruptible, terminal: Terminal, work: () => Promise<T>): Promise<T> {
  let first: number | undefined;
  const interrupt = (): void => {
    const now = performance.now();
    first ??= now;
    if (search.interrupted) {
      if (now - first > SAME_MS) process.exit(ExitCode.interrupted);
      return;
    }
    terminal.err('interrupted: writing what was found; Ctrl-C again ends at once');
    search.interrupt();
  };
  const done = reportProgress(search, terminal);
  for (const signal of SIGNALS) process.on(signal, interrupt);
  try {
    return await work();
  } finally {
    for (const signal of SIGNALS) process.off(signal, interrupt);
    done();
  }
}

/** The first of them. */
export const untilSignal = (): Promise<void> =>
  new Promise((done) => {
    for (const signal of SIGNALS) process.once(signal, () => done());
  });
