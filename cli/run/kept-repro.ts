/**
 * A repro as the value of `run --faults`, which makes it a regression test: unlike a replay, the run fails until the bug
 * is fixed. Pasted faults cannot do that if they need the repro's request sequences.
 */
import { existsSync, statSync } from 'node:fs';
import { ConfigError, parseSchedule, type FaultSchedule, type Repro } from '../../sim/index.ts';
import { readFaults } from '../args/parse-faults.ts';
import { readText } from '../../harness/host/files.ts';
import { readRepro } from '../../harness/load/read-repro.ts';

export interface KeptRepro {
  readonly path: string;
  readonly repro: Repro;
  /** Set if it is from another release, and a search around it has found no failure. */
  readonly neighboursHold?: true;
}

/** A schedule is an array, and a repro is an object with this field. */
const REPRO = /^\s*\{[^]*"schemaVersion"/;

/** @throws ConfigError if the faults or the repro cannot be read, or are invalid. */
export function readFaultsOrRepro(word: string): { readonly faults: FaultSchedule; readonly kept?: KeptRepro } {
  // A pipe can be read only once.
  const isFile = existsSync(word) && statSync(word).isFile();
  if (!isFile || !REPRO.test(readText(word, '--faults'))) return { faults: readFaults(word) };
  const repro = readRepro(word);
  if (repro.order !== undefined)
    throw new ConfigError('--faults', word, 'a repro of a fault search; use orrery replay for an order of events');
  return { faults: parseSchedule(repro.schedule), kept: { path: word, repro } };
}
