/** Recorded observations of real systems. The simulation and the real system are both compared with them. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

export { realTest } from '../support/real-test.ts';

export type Observations = Record<string, unknown>;

const FOLDER = new URL('recorded/', import.meta.url);

/** Collects the lines of the form `label: value` that a probe has printed. */
export function parseObservations(output: string | readonly string[]): Record<string, string> {
  const lines = typeof output === 'string' ? output.split('\n') : output;
  return Object.fromEntries(lines.map((line) => /^(.+?): (.*)$/.exec(line)?.slice(1)).filter((pair) => pair));
}

/** Reads the observations in `recorded/NAME.json`. */
export function recorded(name: string): Observations {
  return JSON.parse(readFileSync(new URL(`${name}.json`, FOLDER), 'utf8')).observations;
}

/** Compares a real system with its recording, which `ORRERY_RECORD=1` replaces. `system` names the product and its version. */
export function expectRecorded(name: string, system: string, observations: Observations): void {
  expect(observations).not.toEqual({});
  if (process.env.ORRERY_RECORD === '1') {
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(new URL(`${name}.json`, FOLDER), `${JSON.stringify({ system, observations }, null, 2)}\n`);
  }
  expect(observations).toEqual(recorded(name));
}

/** Returns whether a command exists and exits with 0. */
export function succeeds(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { stdio: 'ignore', timeout: 30_000 }).status === 0;
}
