/** Starts the built command line in a new process. Prefer attempt-command.ts if a test needs no process. */
import { spawn, spawnSync, type SpawnOptions, type SpawnSyncOptions } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** The script, for a test that starts it through a shell or with flags for Node. */
export const ORRERY = fileURLToPath(new URL('../../dist/cli/orrery.js', import.meta.url));

/** Waits for the command to end, and returns its status and its output as strings. */
export const runOrrery = (args: readonly string[], options: SpawnSyncOptions = {}) =>
  spawnSync(process.execPath, [ORRERY, ...args], { ...options, encoding: 'utf8' });

/** Returns the running process. */
export const startOrrery = (args: readonly string[], options: SpawnOptions = {}) =>
  spawn(process.execPath, [ORRERY, ...args], options);
