/** Runs a command line as the whole process: it may restart the process, and ends it. */
import { runningLoader } from './boot/running-loader.ts';
import { workloadOf } from './boot/workload.ts';
import { CALLER, IS_REUSED } from './host/caller.ts';
import { endProcess } from './host/end-process.ts';
import { restartForCompose, restartWhenNeeded } from './host/node-flags.ts';
import { keepThread, startDesignThread } from './host/run-thread.ts';
import { staleBuildWarning } from './host/stale-build.ts';
import { ownTerminal } from './host/terminal.ts';

export async function runCommand(argv: readonly string[]): Promise<never> {
  const workload = workloadOf(argv);
  restartWhenNeeded();
  if (workload === 'compose') await restartForCompose();
  if (workload === 'design') keepThread(startDesignThread());
  // Completion scripts would treat the warning as a candidate.
  const warning = argv[0] === '--get-yargs-completions' ? undefined : staleBuildWarning();
  if (warning !== undefined) process.stderr.write(`${warning}\n`);
  if (IS_REUSED && CALLER.isForTest)
    return endProcess(await (await import('./search-for-tests.ts')).searchForTests(argv));
  const { main } = await import('./main.ts');
  const code = await main(argv, ownTerminal(argv));
  runningLoader()?.save(`exit ${code}`);
  return endProcess(code);
}
