/**
 * The process that searches for `search --watch`. It repeats the command line, and writes to the same terminal.
 *
 * It searches once when it starts, and again for each message, which it sends back when that search begins. It may end after any
 * search. Then, or if it does not confirm a message in time, another process replaces it.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { WATCH_VARIABLE, type WatchSession } from '../../host/caller.ts';
import { ExitCode } from '../../host/exit-codes.ts';
import { inPackage } from '../../../harness/host/package-paths.ts';

/** The time in which a process must abandon its search. One that is stuck, or runs programs, never does. */
const ABANDON_MS = 2_000;

export class SearchProcess {
  readonly #argv: readonly string[];
  readonly #session: WatchSession;
  readonly #notify: (line: string) => void;
  #child: ChildProcess | undefined;
  /** It is set while a message is not confirmed. */
  #deadline: NodeJS.Timeout | undefined;
  #lastMessage = 0;
  #exitCode: ExitCode = ExitCode.interrupted;

  constructor(argv: readonly string[], session: WatchSession, notify: (line: string) => void) {
    this.#notify = notify;
    this.#argv = argv;
    this.#session = session;
  }

  /** Starts a search, and abandons the one in progress. */
  search(): void {
    const child = this.#child;
    if (child === undefined) return this.#start();
    this.#deadline ??= setTimeout(() => child.kill('SIGKILL'), ABANDON_MS);
    // A failure to send means that the process has ended, which its exit handles.
    child.send(++this.#lastMessage, () => undefined);
  }

  /** Passes a signal on, and resolves to the exit code of the last search. */
  async end(signal: NodeJS.Signals): Promise<ExitCode> {
    const child = this.#child;
    this.#confirm();
    if (child === undefined) return this.#exitCode;
    // On Windows the console signals both processes, and `kill` would end the child before it has saved its results.
    if (process.platform !== 'win32') child.kill(signal);
    await once(child, 'exit');
    return this.#exitCode;
  }

  #confirm(): void {
    clearTimeout(this.#deadline);
    this.#deadline = undefined;
  }

  #start(): void {
    // The second variable ends the child if this process is killed (cli/host/node-flags.ts).
    const own = { [WATCH_VARIABLE]: JSON.stringify(this.#session), ORRERY_PARENT_PID: String(process.pid) };
    this.#child = fork(inPackage('dist/cli/orrery.js'), this.#argv, { env: { ...process.env, ...own } })
      .on('message', (message) => message === this.#lastMessage && this.#confirm())
      .on('exit', (code, signal) => {
        const isAwaited = this.#deadline !== undefined;
        this.#confirm();
        this.#child = undefined;
        this.#exitCode = (code ?? ExitCode.interrupted) as ExitCode;
        if (isAwaited) this.#start();
        else if (signal === 'SIGKILL' || signal === 'SIGABRT')
          this.#notify(`the search was ended by ${signal}, perhaps for lack of memory; the next edit starts another`);
      });
  }
}
