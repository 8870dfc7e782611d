/** Runs one search after another for `assertHolds`, so that they share the start-up and the optimised code of this process. */
import { createInterface } from 'node:readline';
import { endMarkOf, OUTLINE_VARIABLE, type SearchRequest } from '../harness/host/search-process.ts';
import { runningLoader } from './boot/running-loader.ts';
import { outlineFile } from './host/caller.ts';
import { ExitCode } from './host/exit-codes.ts';
import { ownTerminal } from './host/terminal.ts';
import { ReusableProcess } from './load/reusable-process.ts';
import { main } from './main.ts';

/** After any other exit code, the search may have left work behind. */
const VERDICTS: readonly ExitCode[] = [ExitCode.asExpected, ExitCode.violated, ExitCode.undecided];

/** Returns the exit code of the last search. harness/host/search-process.ts describes the messages. */
export async function searchForTests(argv: readonly string[]): Promise<ExitCode> {
  const terminal = ownTerminal(argv);
  const requests = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  let request: SearchRequest = { argv, cwd: process.cwd(), outlineFile: outlineFile() as string };
  const own = new ReusableProcess();
  for (;;) {
    const code = await main(request.argv, terminal);
    runningLoader()?.save(`exit ${code}`);
    if (!VERDICTS.includes(code) || !own.reset()) return code;
    const mark = `${code}${endMarkOf(request)}`;
    terminal.part?.(mark);
    process.stderr.write(mark);
    const next = await requests.next();
    if (next.done === true) return code;
    request = JSON.parse(next.value) as SearchRequest;
    // A restart for programs repeats the command line, and a test may have created its folder again.
    process.argv.splice(2, Infinity, ...request.argv);
    process.env[OUTLINE_VARIABLE] = request.outlineFile;
    process.chdir(request.cwd);
  }
}
