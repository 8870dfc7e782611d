/** Parses `--faults`: the path of a JSON file, or inline JSON as test failure messages print it. */
import { ConfigError, parseSchedule, type FaultSchedule } from '../../sim/index.ts';
import { parseJson, readJson } from '../host/files.ts';

/** @throws ConfigError if the schedule cannot be read or is invalid. */
export function readFaults(word: string): FaultSchedule {
  if (word.trimStart().startsWith('[')) return parseSchedule(parseJson(word, word, '--faults'));
  const json = readJson(word, '--faults');
  try {
    return parseSchedule(json);
  } catch (error) {
    if (error instanceof ConfigError) error.message = `${word}: ${error.message}`;
    throw error;
  }
}
