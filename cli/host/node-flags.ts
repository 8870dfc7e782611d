/**
 * Scenarios that use orrery/programs need certain Node flags. When such a scenario is loaded, the command restarts
 * itself with those flags, so users do not have to pass them.
 */

let restarts = false;

/** Enables restarts. Only the `orrery` executable does this; a program that calls `main` is never restarted. */
export const restartWhenNeeded = (): void => void (restarts = true);

const NOTICES = 'ORRERY_PRINTED_NOTICES';
const notices: string[] = [];

/**
 * Records a notice that is printed before a scenario loads. Returns false if the command already printed it before
 * restarting.
 */
export function isNewNotice(line: string): boolean {
  if (!restarts) return true;
  notices.push(line);
  return !(process.env[NOTICES] ?? '').split('\n').includes(line);
}

/**
 * Restarts the command with the Node flags if they are missing, and then never returns. Call it before loading a
 * scenario that has programs.
 */
export async function ensureNodeFlags(): Promise<void> {
  if (!restarts) return;
  // Imported lazily: every command loads this file, and that module pulls in the whole engine.
  const { hasInternals, NODE_FLAGS } = await import('../../programs/node/realm/internals.ts');
  if (hasInternals()) return;
  const { spawn } = await import('node:child_process');
  const args = [...process.execArgv, ...NODE_FLAGS, ...process.argv.slice(1)];
  const child = spawn(process.execPath, args, {
    stdio: 'inherit',
    env: { ...process.env, [NOTICES]: notices.join('\n') },
  });
  // Ctrl-C reaches both processes. The child handles it and reports its partial results.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  const code = await new Promise<number>((resolve, reject) => {
    child.on('error', reject);
    child.on('exit', (own, signal) => resolve(own ?? (signal === 'SIGINT' ? 130 : 143)));
  });
  process.exit(code);
}
