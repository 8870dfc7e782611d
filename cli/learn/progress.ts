/** The progress of learning and predicting on stderr: a status line on a terminal, and otherwise lines at doubling intervals. */
import type { Terminal } from '../host/terminal.ts';

const QUIET_MS = 3_000;

/** Returns a terminal that always has `live`. */
export function withProgress(terminal: Terminal): Terminal {
  let last = performance.now();
  let quietMs = QUIET_MS;
  const live = (text: string): void => {
    if (text === '' || performance.now() - last < quietMs) return;
    quietMs *= 2;
    last = performance.now();
    terminal.err(text);
  };
  return { live, ...terminal };
}
