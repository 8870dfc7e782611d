/** Runs the searches of `search --watch` in the process that cli/search/watch/search-process.ts starts. */
import { runningLoader } from '../boot/running-loader.ts';
import type { SearchArguments } from '../args/search-options.ts';
import { IS_REUSED, type WatchSession } from '../host/caller.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { printError } from '../host/print-error.ts';
import type { Terminal } from '../host/terminal.ts';
import { ReusableProcess } from '../load/reusable-process.ts';
import { SIGNALS } from '../search/coordinator/interruptible.ts';
import { searchScenario } from './search.ts';

/** Returns the exit code of the last search, after a signal or once this process cannot run another. */
export async function serveWatch(args: SearchArguments, session: WatchSession, terminal: Terminal): Promise<ExitCode> {
  const { scenario, seed, began } = session;
  let current = new AbortController();
  let lastMessage: unknown;
  process.on('message', (message) => {
    lastMessage = message;
    current.abort();
  });
  const own = IS_REUSED ? new ReusableProcess() : undefined;
  for (;;) {
    const superseded = current.signal;
    const shown = silentAfter(superseded, terminal);
    const code = await searchScenario({ ...args, scenario, seed, superseded, watchedSince: began }, shown).catch(
      (error: unknown) => printError(error, shown),
    );
    if (code === ExitCode.interrupted && !superseded.aborted) return code;
    shown.err('watching for changes · press Ctrl-C to stop');
    runningLoader()?.save(`exit ${code}`);
    if (code === ExitCode.internal || own?.reset() !== true || !(await isEdited(superseded))) return code;
    current = new AbortController();
    process.send?.(lastMessage);
  }
}

/** The output of a search is about the code before the edit that has superseded it. */
function silentAfter(superseded: AbortSignal, terminal: Terminal): Terminal {
  const guarded = (write: (text: string) => void) => (text: string) => (superseded.aborted ? undefined : write(text));
  const { out, err, part, live } = terminal;
  return {
    ...terminal,
    out: guarded(out),
    err: guarded(err),
    ...(part && { part: guarded(part) }),
    ...(live && { live: guarded(live) }),
  };
}

/** Resolves to true after the next edit, or to false after a signal. */
async function isEdited(superseded: AbortSignal): Promise<boolean> {
  if (superseded.aborted) return true;
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const stop = (): void => resolve(false);
  superseded.addEventListener('abort', () => resolve(true));
  for (const signal of SIGNALS) process.on(signal, stop);
  // After a signal the listeners stay, because the parent passes on a Ctrl-C that has reached this process too.
  if (!(await promise)) return false;
  for (const signal of SIGNALS) process.off(signal, stop);
  return true;
}
