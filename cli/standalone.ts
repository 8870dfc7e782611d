/**
 * The entry point of the standalone script: `orrery run` and the engine in one file, for YAML designs without custom
 * components. It starts sooner than the package's modules, because it has a code cache (host/cached-script.ts).
 */
import type { Worker } from 'node:worker_threads';
import type { ExitCode } from './host/exit-codes.ts';
import { keepThread } from './host/run-thread.ts';

/** Runs the command on the main thread. `thread` has been started with standalone-worker.ts. */
export async function runCommand(argv: readonly string[], thread: Worker): Promise<ExitCode> {
  keepThread(thread);
  return (await import('./main.ts')).main(argv);
}

/** Makes the current worker thread accept tasks. */
export const serveTasks = (): Promise<unknown> => import('./run/run-worker.ts');

/**
 * Runs a design on this thread and discards the output. V8 compiles a function at its first call, so the build does this
 * before it writes the code cache. No V8 flag may change here, because that would invalidate the cache.
 */
export async function warmUp(design: string): Promise<void> {
  const discard = (): void => undefined;
  const terminal = { out: discard, err: discard, colour: false };
  // `--jobs 0` ends the command after its arguments have been parsed.
  await (await import('./main.ts')).main(['run', design, '--jobs', '0'], terminal);
  const { loadFile } = await import('./load/load-scenario.ts');
  const { runForEntry } = await import('./run/run-one.ts');
  const { reportEntry } = await import('./run/reporters.ts');
  const output = {
    pages: undefined,
    kind: 'seed',
    out: '.',
    isBrief: true,
    needsHistory: false,
    summary: true,
  } as const;
  const plan = { params: {}, faults: undefined, limit: 600_000, lone: false, ...output };
  for (const one of await loadFile(design))
    reportEntry(await runForEntry(one, plan, discard), [{ name: 'list' }], terminal, 1);
}
