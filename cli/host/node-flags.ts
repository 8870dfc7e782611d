/**
 * Scenarios with programs (orrery/programs) need a process that was started with flags of Node. Nobody has to know them: when such a scenario
 * is loaded, the command begins again in a process that has them.
 */

let restarts = false;

/** For the command's own process: whoever calls it from another program keeps that program. */
export const restartWhenNeeded = (): void => void (restarts = true);

const NOTICES = 'ORRERY_PRINTED_NOTICES';
const notices: string[] = [];

/** Records a notice that precedes the loading of a scenario. Returns false if the command printed it before it restarted itself. */
export function isNewNotice(line: string): boolean {
  if (!restarts) return true;
  notices.push(line);
  return !(process.env[NOTICES] ?? '').split('\n').includes(line);
}

/** Before a scenario with programs is loaded. Does not return when the command goes on elsewhere. */
export async function wantNodeFlags(): Promise<void> {
  if (!restarts) return;
  // Every command loads this file, and that one brings the whole engine.
  const { hasInternals, NODE_FLAGS } = await import('../../programs/node/internals.ts');
  if (hasInternals()) return;
  const { spawn } = await import('node:child_process');
  const args = [...process.execArgv, ...NODE_FLAGS, ...process.argv.slice(1)];
  const child = spawn(process.execPath, args, {
    stdio: 'inherit',
    env: { ...process.env, [NOTICES]: notices.join('\n') },
  });
  // Ctrl-C reaches both, and the child says what it has done until then.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  const code = await new Promise<number>((resolve, reject) => {
    child.on('error', reject);
    child.on('exit', (own, signal) => resolve(own ?? (signal === 'SIGINT' ? 130 : 143)));
  });
  process.exit(code);
}
